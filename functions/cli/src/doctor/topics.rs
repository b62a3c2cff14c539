//! Whether the results of teardowns and Ebb's alarms reach a person.
//!
//! The command reads the topic for results from the EventBridge rule that passes it to each notification. So it checks the ARN that
//! is really used.

use aws_sdk_eventbridge::types::Target;
use ebb_model::Arn;
use ebb_model::text::count;
use serde_json::Value;

use super::{Findings, Health};
use crate::app::App;
use crate::error::{Error, Result};
use crate::{advice, aws};

const MAILS: &str = "mails";
const GRANT: &str = "allow it to your user or role";
/// The longest name of an SNS topic.
const MAX_NAME: usize = 256;

struct Subscriptions {
    confirmed: usize,
    pending: usize,
}

/// Adds findings on whether Ebb's results and alarms reach a person.
pub(super) async fn check(app: &App, findings: &mut Findings<'_>) {
    if !app.installation.has_result_topic {
        let message = format!("nobody gets a mail when a teardown or a sweep ends: {}", how_to_set("ResultTopicArn", app));
        findings.add(MAILS, Health::Warning, message);
    } else if let Err(error) = check_result_topic(app, findings).await {
        findings.add_error(MAILS, &error);
    }
    if app.installation.has_alarm_topic {
        findings.add("alarms", Health::Ok, "CloudWatch sends Ebb's alarms to the topic in the parameter AlarmTopicArn");
    } else {
        findings.add("alarms", Health::Warning, format!("nobody gets Ebb's alarms: {}", how_to_set("AlarmTopicArn", app)));
    }
}

/// Returns the advice to set this parameter to an SNS topic.
fn how_to_set(parameter: &str, app: &App) -> String {
    format!(
        "set {parameter} to the ARN of a standard SNS topic in {}, with `infra/configure` or in the CDK construct",
        app.region
    )
}

/// Adds a finding on the subscriptions of the topic for results. Fails if the topic is missing or unusable.
async fn check_result_topic(app: &App, findings: &mut Findings<'_>) -> Result<()> {
    let topic = result_topic(app).await?;
    let unusable =
        |why: &str| Error::new(format!("no mail can arrive, because {topic} {why}: {}", how_to_set("ResultTopicArn", app)));
    if let Some(why) = problem(&topic, &app.installation.partition, &app.region) {
        return Err(unusable(why));
    }
    let Subscriptions { confirmed, pending } = subscriptions(&topic, app).await?.ok_or_else(|| unusable("does not exist"))?;
    let nobody = format!("nobody gets the results, because {topic} has no confirmed subscription");
    if confirmed > 0 {
        let message = format!("Ebb sends results to {topic}, which has {}", count(confirmed, "confirmed subscription"));
        findings.add(MAILS, Health::Ok, message);
    } else if pending > 0 {
        let fix =
            format!("Confirm the {} that SNS is waiting for, with the link that it has sent", count(pending, "subscription"));
        findings.add(MAILS, Health::Warning, format!("{nobody}. {fix}"));
    } else {
        let command = advice::ebb(&app.global).subscribe(&topic, &app.region);
        findings.add_with_command(
            MAILS,
            Health::Warning,
            format!("{nobody}. Subscribe your address, and open the link in SNS's mail:"),
            &command,
        );
    }
    Ok(())
}

/// Reads the ARN of the topic for results from the target of the EventBridge rule.
async fn result_topic(app: &App) -> Result<String> {
    let rule = format!("{}-ended", app.name);
    let answer = aws_sdk_eventbridge::Client::new(&app.config).list_targets_by_rule().rule(&rule).send().await;
    let answer = answer.map_err(|error| aws::failed(&format!("events:ListTargetsByRule on {rule}"), GRANT, &error))?;
    answer.targets().iter().find_map(topic_of).ok_or_else(|| {
        Error::new(format!(
            "no mail can arrive, because someone has changed the target of the EventBridge rule {rule}: restore it"
        ))
    })
}

/// Returns the `topic` in the target's input template, or `None` if it has none.
fn topic_of(target: &Target) -> Option<String> {
    let input: Value = serde_json::from_str(target.input_transformer()?.input_template()).ok()?;
    input["topic"].as_str().map(str::to_owned)
}

/// Says why SNS would refuse every message that Ebb publishes to this ARN, or `None` if the ARN is usable. `infra/topics.py` and
/// the CDK construct have the same rule.
fn problem(topic: &str, partition: &str, region: &str) -> Option<&'static str> {
    let is_name = |name: &str| name.len() <= MAX_NAME && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
    let is_account = |id: &str| id.len() == 12 && id.chars().all(|c| c.is_ascii_digit());
    match Arn::parse(topic) {
        Some(arn) if arn.resource.rsplit_once('.').is_some_and(|(_, end)| end == "fifo") => Some("is a FIFO topic"),
        Some(arn) if arn.service == "sns" && is_account(arn.account) && is_name(arn.resource) => {
            (arn.partition != partition || arn.region != region).then_some("is not in the region in which Ebb runs")
        }
        _ => Some("is not the ARN of an SNS topic"),
    }
}

/// Counts the confirmed and the pending subscriptions, or returns `None` if the topic does not exist.
async fn subscriptions(topic: &str, app: &App) -> Result<Option<Subscriptions>> {
    let answer = aws_sdk_sns::Client::new(&app.config).get_topic_attributes().topic_arn(topic).send().await;
    let answer = match answer.map_err(|error| aws::failed(&format!("sns:GetTopicAttributes on {topic}"), GRANT, &error)) {
        Err(error) if error.is("NotFound") => return Ok(None),
        answer => answer?,
    };
    let number = |name: &str| {
        let found = answer.attributes().and_then(|attributes| attributes.get(name)?.parse::<usize>().ok());
        found.ok_or_else(|| Error::new(format!("SNS did not say how many subscriptions {topic} has: try again")))
    };
    Ok(Some(Subscriptions { confirmed: number("SubscriptionsConfirmed")?, pending: number("SubscriptionsPending")? }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_standard_topic_in_the_region_of_ebb_can_get_mails() {
        let arns: Value = serde_json::from_str(include_str!("../../../../tests/topic-arns.json")).unwrap();
        let problems = |kind: &str| {
            Vec::from_iter(arns[kind].as_array().unwrap().iter().map(|arn| problem(arn.as_str().unwrap(), "aws", "us-east-1")))
        };
        assert_eq!(problems("usable"), [None; 2]);
        assert_eq!(problems("elsewhere"), [Some("is not in the region in which Ebb runs"); 3]);
        assert_eq!(problems("malformed")[0], Some("is a FIFO topic"));
        assert_eq!(problems("malformed")[1..], [Some("is not the ARN of an SNS topic"); 4]);
    }
}
