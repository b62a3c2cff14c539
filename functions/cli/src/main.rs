//! The command `ebb`.

#[tokio::main(flavor = "current_thread")]
async fn main() {
    // Returning would wait for a thread that still reads the terminal after Ctrl-C.
    std::process::exit(ebb_cli::run().await.into());
}
