use std::sync::Arc;

use ebb_engine::Guardrails;
use ebb_runtime::{aws, lambda, serve};
use ebb_worker::{AwsProviders, Deps, answer};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    let guardrails = Guardrails::from_env()?;
    let (services, sessions) = aws::services().await;
    let extra = std::env::var("EBB_EXTRA_DELETE_POLICY").is_ok_and(|given| given == "1");
    let delete_roles = std::env::var("EBB_DELETE_ROLE").ok();
    let providers = AwsProviders::new(sessions, extra, delete_roles);
    let deps = Deps { services, providers: Arc::new(providers), guardrails };
    serve(async |payload| answer(lambda::read(lambda::verified(payload)?)?, &deps).await).await
}
