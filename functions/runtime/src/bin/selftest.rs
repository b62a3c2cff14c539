//! Checks that a bucket can be a state bucket: `selftest <bucket> [region]`. The checks write objects under a separate prefix and
//! delete them afterwards. Set `AWS_ENDPOINT_URL` to check a bucket in an emulator.

use std::process::ExitCode;

use ebb_model::Caller;
use ebb_model::aws::Services;
use ebb_store::bucket::conformance;

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let mut arguments = std::env::args().skip(1);
    let Some(bucket) = arguments.next() else {
        eprintln!("usage: selftest <bucket> [region]");
        return ExitCode::from(2);
    };
    match run(&bucket, arguments.next()).await {
        Ok(0) => ExitCode::SUCCESS,
        Ok(_) => ExitCode::FAILURE,
        Err(message) => {
            eprintln!("selftest of {bucket}: {message}");
            ExitCode::FAILURE
        }
    }
}

/// Prints the result of every check. Returns how many failed.
async fn run(name: &str, region: Option<String>) -> Result<usize, Box<dyn std::error::Error + Send + Sync>> {
    let (Services { accounts, clock, .. }, _) = ebb_runtime::aws::services().await;
    let at = Caller { target: None, run_id: "selftest", account: &accounts.account(None, "selftest").await? };
    let region = match region {
        Some(region) => region,
        None => accounts.find_bucket(at, Some(name), None).await?.region,
    };
    let bucket = accounts.open_bucket(at, name, &region).await?;
    let outcomes = conformance::checks(&*bucket, &format!("ebb/selftest/{}", clock.now().as_millis())).await?;
    let failed = outcomes.iter().filter(|(_, outcome)| outcome.is_err()).count();
    for (check, outcome) in &outcomes {
        match outcome {
            Ok(()) => println!("ok      {check}"),
            Err(why) => println!("FAILED  {check}: {why}"),
        }
    }
    println!("{} passed, {failed} failed", outcomes.len() - failed);
    Ok(failed)
}
