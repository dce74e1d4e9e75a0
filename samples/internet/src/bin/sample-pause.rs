//! Stands in for the pause program of Kubernetes: keeps a pod's namespaces alive until it is killed.

fn main() {
    loop {
        std::thread::park();
    }
}
