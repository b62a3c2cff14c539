//! The Lambda functions of the dashboards: `ebb-console`, and `ebb-operator` if `EBB_OPERATES` is true. `ebb-query` is the
//! same program, and answers the command `ebb`.

use std::sync::Arc;

use ebb_dashboard::{AwsScheduler, handle, query};
use ebb_engine::Guardrails;
use ebb_model::cdkd::state::size;
use ebb_runtime::machines::AwsMachines;
use ebb_runtime::settings::Settings;
use ebb_runtime::topics::SnsTopics;
use ebb_runtime::{aws, serve};
use ebb_service::overview::OverviewDeps;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    size::fit_into_memory(|name| std::env::var(name).ok());
    let guardrails = Guardrails::from_env()?;
    let settings = Settings::from_vars(|name| std::env::var(name).ok())?;
    let (services, sessions) = aws::services().await;
    let machines = Arc::new(AwsMachines::new(sessions.own(), &settings));
    let scheduler = Arc::new(AwsScheduler::new(sessions.own(), &guardrails.app));
    let deps = OverviewDeps::new(services, guardrails, machines, settings).with_scheduler(scheduler);
    let deps = deps.with_topics(Arc::new(SnsTopics::new(sessions.own())));
    match query::installation(|name| std::env::var(name).ok()) {
        Some(installation) => serve(async |payload| Ok(query::handle(payload, &installation, &deps).await)).await,
        None => serve(async |payload| Ok(handle(payload, &deps).await)).await,
    }
}
