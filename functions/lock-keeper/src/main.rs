use ebb_engine::Guardrails;
use ebb_runtime::{aws, serve};
use ebb_service::deps::KeeperDeps;
use ebb_service::handlers::lock_keeper::answer;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    let guardrails = Guardrails::from_env()?;
    let (services, _) = aws::services().await;
    let home_region = std::env::var("AWS_REGION").ok();
    let deps = KeeperDeps { services, guardrails, home_region };
    serve(async |payload| answer(payload, &deps).await).await
}
