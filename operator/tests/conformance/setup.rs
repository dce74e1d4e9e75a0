//! Starts executors and leaders, each test in its own namespace.

use std::fs;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use kube::config::{KubeConfigOptions, Kubeconfig};
use kubepkg_operator::backend::conformance::{Fixture, eventually};
use kubepkg_operator::backend::helm::HelmBackend;
use kubepkg_operator::executor::Executor;
use kubepkg_operator::leader::{self, INSTALLER_ACCOUNT, Leader, Options};
use rustix::process::Pid;
use serde_json::{Value as Json, json};
use tempfile::TempDir;
use tokio::process::{Child, Command};

/// Reads only `KUBECONFIG`, so that tests never fall back to a user's own cluster.
pub async fn config() -> kube::Config {
    let file = Kubeconfig::read_from(std::env::var("KUBECONFIG").expect("KUBECONFIG")).unwrap();
    kube::Config::from_custom_kubeconfig(file, &KubeConfigOptions::default())
        .await
        .unwrap()
}

/// Sends a request as the administrator.
pub async fn request(method: &str, path: &str, body: Json) -> Json {
    let media_type = if method == "PATCH" {
        "application/merge-patch+json"
    } else {
        "application/json"
    };
    let request = http::Request::builder()
        .method(method)
        .uri(path)
        .header("content-type", media_type);
    let client = kube::Client::try_from(config().await).unwrap();
    client
        .request(request.body(body.to_string().into_bytes()).unwrap())
        .await
        .unwrap()
}

/// Creates a namespace with an installer account. The Lease outlasts any test.
pub async fn election() -> Options {
    let namespace = request(
        "POST",
        "/api/v1/namespaces",
        json!({"metadata": {"generateName": "conformance-"}}),
    )
    .await;
    let namespace = namespace["metadata"]["name"].as_str().unwrap().to_owned();
    let accounts = format!("/api/v1/namespaces/{namespace}/serviceaccounts");
    request(
        "POST",
        &accounts,
        json!({"metadata": {"name": INSTALLER_ACCOUNT}}),
    )
    .await;
    let binding = json!({
        "metadata": {"name": namespace},
        "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"kind": "ServiceAccount", "name": INSTALLER_ACCOUNT, "namespace": namespace}],
    });
    request(
        "POST",
        "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
        binding,
    )
    .await;
    Options {
        namespace,
        lease_name: "kubepkg.test".into(),
        lease_duration: Duration::from_secs(3600),
    }
}

pub async fn acquire(options: &Options, executor: &Executor) -> Leader {
    let leader = leader::acquire(config().await, options, executor);
    tokio::time::timeout(Duration::from_secs(180), leader)
        .await
        .unwrap()
        .unwrap()
}

pub async fn list_namespaces(leader: &Leader) -> kube::Result<String> {
    let request = http::Request::get("/api/v1/namespaces?limit=1")
        .body(Vec::new())
        .unwrap();
    leader.installer().client().request_text(request).await
}

/// A leader with its own executor process.
pub struct Operator {
    pub options: Options,
    pub leader: Leader,
    pub executor: Executor,
    process: Child,
    folder: TempDir,
}

impl Operator {
    pub async fn start() -> Operator {
        Operator::join(election().await).await
    }

    pub async fn join(options: Options) -> Operator {
        let folder = tempfile::tempdir().unwrap();
        let executor = Executor::new(folder.path().join("socket"));
        let process = spawn(&executor);
        let leader = acquire(&options, &executor).await;
        eventually("the role binding", || async {
            list_namespaces(&leader).await.is_ok()
        })
        .await;
        Operator {
            options,
            leader,
            executor,
            process,
            folder,
        }
    }

    pub fn backend(&self) -> Arc<HelmBackend> {
        Arc::new(HelmBackend::new(
            self.leader.installer(),
            self.executor.clone(),
        ))
    }

    pub async fn fixture(&self) -> Fixture {
        Fixture::new(self.backend(), config().await.try_into().unwrap()).await
    }

    pub async fn kill_and_restart_executor(&mut self) {
        self.process.kill().await.unwrap();
        self.process = spawn(&self.executor);
        eventually("the executor", || async {
            self.executor.identify().await.is_ok()
        })
        .await;
    }

    /// The process of the executor's only run.
    pub fn helm(&self) -> Pid {
        let runs = fs::read_dir(self.folder.path().join("socket.d/runs")).unwrap();
        let runs: Vec<_> = runs.map(|run| run.unwrap().path()).collect();
        assert_eq!(runs.len(), 1);
        Pid::from_raw(
            fs::read_to_string(runs[0].join("pid"))
                .unwrap()
                .parse()
                .unwrap(),
        )
        .unwrap()
    }
}

/// A process that has exited has no command line, even before it is reaped.
pub fn is_running(pid: Pid) -> bool {
    fs::read(format!("/proc/{}/cmdline", pid.as_raw_nonzero())).is_ok_and(|line| !line.is_empty())
}

fn spawn(executor: &Executor) -> Child {
    Command::new(std::env::var("KUBEPKG").expect("KUBEPKG"))
        .args(["operator", "executor", "--socket"])
        .arg(executor.socket())
        .stdout(Stdio::null())
        .kill_on_drop(true)
        .spawn()
        .unwrap()
}
