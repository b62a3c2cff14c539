use ebb_engine::Guardrails;
use ebb_model::cdkd::state::size;
use ebb_runtime::aws::services;
use ebb_runtime::lambda::{read, verified};
use ebb_runtime::serve;
use ebb_service::deps::FinalizerDeps;
use ebb_service::handlers::finalizer::handle;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    size::fit_into_memory(|name| std::env::var(name).ok());
    let (services, _) = services().await;
    let app = std::env::var("EBB_APP").unwrap_or_else(|_| "ebb".to_owned());
    let history_days = std::env::var("EBB_HISTORY_DAYS").map_or(Ok(365), |days| days.parse())?;
    let guardrails = Guardrails::from_env().ok();
    let deps = FinalizerDeps { services, app, history_days, guardrails };
    serve(async |payload| handle(read(verified(payload)?)?, &deps).await).await
}
