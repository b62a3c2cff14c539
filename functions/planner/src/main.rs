use std::sync::Arc;

use ebb_engine::Guardrails;
use ebb_model::cdkd::state::size;
use ebb_runtime::scheduler::AwsScheduler;
use ebb_runtime::topics::SnsTopics;
use ebb_runtime::{aws, serve};
use ebb_service::deps::PlannerDeps;
use ebb_service::handlers::planner::{handle, read};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    size::fit_into_memory(|name| std::env::var(name).ok());
    let guardrails = Guardrails::from_env()?;
    let (services, sessions) = aws::services().await;
    let scheduler = Arc::new(AwsScheduler::new(sessions.own(), &guardrails.app));
    let deps = PlannerDeps::new(services, guardrails).asking(scheduler, Arc::new(SnsTopics::new(sessions.own())));
    // Without the box, the future is nested more deeply than rustc allows.
    serve(async |payload| Box::pin(handle(read(payload)?, &deps)).await).await
}
