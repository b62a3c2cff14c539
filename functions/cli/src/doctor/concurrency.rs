//! Whether Ebb's workers leave room among the functions that the account may run at once. `infra/concurrency.py` has the same rule.
//! A new account may run only ten: https://github.com/awslabs/fhir-works-on-aws-deployment/issues/691

use ebb_api::query::Concurrency;

use super::{Findings, Health};
use crate::app::App;
use crate::error::{Error, Result};
use crate::{advice, aws};

const CHECK: &str = "concurrency";
/// Step Functions runs at most so many items of an inline Map at the same time.
const MAP_CONCURRENCY: u32 = 40;

/// Adds a finding on whether Ebb's workers leave enough of the account's Lambda concurrency to other functions.
pub(super) async fn check(app: &App, findings: &mut Findings<'_>) {
    let limit = match limit(app).await {
        Ok(limit) => limit,
        Err(error) => return findings.add(CHECK, Health::Warning, format!("not checked: {error}")),
    };
    let found = format!("the account may run {limit} Lambda functions at once");
    let Some(Concurrency { resources, stacks, .. }) = proposal(app.installation.concurrency, limit) else {
        return findings.add(
            CHECK,
            Health::Ok,
            format!("{found}, and Ebb's settings leave enough of them for your own functions"),
        );
    };
    let settings = [format!("MaxConcurrency={resources}"), format!("SweepConcurrency={stacks}")];
    findings.add_with_command(
        CHECK,
        Health::Warning,
        format!(
            "{found}, and Ebb can take more than half of them. Lambda then throttles your other functions. Raise Lambda's \
             quota \"Concurrent executions\", or lower two parameters, in the CDK construct or with:"
        ),
        &advice::ebb(&app.global).configure(&settings),
    );
}

/// Asks Lambda how many executions at once the functions without a reservation share.
async fn limit(app: &App) -> Result<u32> {
    let answer = app.lambda.get_account_settings().send().await;
    let answer = answer.map_err(|error| aws::failed("lambda:GetAccountSettings", "allow it to your user or role", &error))?;
    let limit = answer.account_limit().and_then(|limits| limits.unreserved_concurrent_executions());
    limit.and_then(|limit| u32::try_from(limit).ok()).ok_or_else(|| Error::new("Lambda did not say the account's limit"))
}

/// Returns lower settings if a sweep's workers have no reservation and can take more than half of the limit, or else `None`. They
/// give the workers a third: each may call the handler of a custom resource, and Ebb's other functions run, too.
fn proposal(now: Concurrency, limit: u32) -> Option<Concurrency> {
    let (each, room) = (now.resources.clamp(1, MAP_CONCURRENCY), (limit / 3).max(1));
    let fits = now.reserved.is_some() || each.saturating_mul(now.stacks) <= (limit / 2).max(1);
    let resources = each.min(room);
    (!fits).then_some(Concurrency { resources, stacks: room / resources, reserved: None })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The template's defaults.
    const DEFAULTS: Concurrency = Concurrency { resources: 40, stacks: 10, reserved: None };

    #[test]
    fn settings_are_proposed_only_if_the_workers_can_take_more_than_half_of_the_limit() {
        let limits = |resources, stacks| Concurrency { resources, stacks, reserved: None };
        for (now, limit, expected) in [
            (DEFAULTS, 1000, None),
            (limits(100, 10), 800, None),
            (DEFAULTS, 400, Some(limits(40, 3))),
            (DEFAULTS, 50, Some(limits(16, 1))),
            (DEFAULTS, 10, Some(limits(3, 1))),
            (limits(1, 10), 10, Some(limits(1, 3))),
            (limits(5, 1), 10, None),
            (DEFAULTS, 0, Some(limits(1, 1))),
            (Concurrency { reserved: Some(20), ..DEFAULTS }, 100, None),
        ] {
            assert_eq!(proposal(now, limit), expected, "{now:?} of {limit}");
            assert_eq!(expected.and_then(|proposed| proposal(proposed, limit)), None, "a proposal fits");
        }
    }
}
