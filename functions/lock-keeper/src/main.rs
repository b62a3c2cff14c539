use ebb_core::Guardrails;
use ebb_lock_keeper::{Deps, answer};
use ebb_runtime::{aws, serve};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    let guardrails = Guardrails::from_env()?;
    let (services, _) = aws::services().await;
    let home_region = std::env::var("AWS_REGION").ok();
    let deps = Deps { services, guardrails, home_region };
    serve(async |payload| answer(payload, &deps).await).await
}
