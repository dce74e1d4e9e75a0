//! `operator executor`: runs Helm on request.

use std::io;
use std::path::PathBuf;

use kubepkg_helm::Helm;
use tokio::sync::oneshot;

use crate::printer::Printer;
use crate::{interrupt, places};

/// Flags of `operator executor`.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  kubepkg operator executor --socket /run/kubepkg/executor.sock")]
pub struct Arguments {
    /// Listen on this Unix socket; values and tokens are written beside it, so use a memory volume
    #[arg(long, value_name = "PATH")]
    socket: PathBuf,
    /// Run this Helm 4 binary [default: helm in PATH]
    #[arg(long, value_name = "FILE")]
    helm: Option<PathBuf>,
    /// Stop when standard input closes
    #[arg(long, hide = true)]
    exit_with_parent: bool,
}

pub fn run(arguments: &Arguments, printer: &Printer) -> anyhow::Result<()> {
    let helm = Helm::find(arguments.helm.as_deref(), &places::programs())?;
    interrupt::serve(printer, async |interrupt| {
        let shutdown = async {
            tokio::select! {
                () = interrupt.requested() => {}
                () = stdin_closed(), if arguments.exit_with_parent => {}
            }
        };
        Ok(kubepkg_operator::executor::serve(helm, &arguments.socket, shutdown).await?)
    })
}

async fn stdin_closed() {
    let (sender, closed) = oneshot::channel();
    // A blocking task would delay the shutdown of the runtime.
    std::thread::spawn(move || sender.send(io::copy(&mut io::stdin(), &mut io::sink())));
    let _ = closed.await;
}
