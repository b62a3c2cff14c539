//! Checks the way from GitHub to the previews, for an installation with the parameter `Previews`.

use ebb_api::previews::{Previews, Wanted};
use ebb_api::query::{Place, Question};
use ebb_engine::previews::Preview;
use ebb_engine::previews::records::Records;
use ebb_model::Instant;
use ebb_model::pull_request::Patterns;
use ebb_model::text::count;
use ebb_model::time::words::ago;

use super::{Findings, Health};
use crate::app::App;
use crate::{advice, aws, clock};

const PROVIDER: &str = "token.actions.githubusercontent.com";
/// The audience that the role's trust policy asks for.
const AUDIENCE: &str = "sts.amazonaws.com";

/// Adds a finding for each pattern, and one on when the workflow has last reported.
pub(super) async fn check_stacks_and_workflow(app: &App, place: &Place, findings: &mut Findings<'_>) {
    const CHECK: &str = "previews";
    let patterns = &app.installation.previews;
    if patterns.is_empty() {
        return;
    }
    let wanted = Box::new(Wanted { patterns: patterns.clone(), ..Wanted::default() });
    let listed: Previews = match app.ask(&Question::Previews { place: place.clone(), wanted }).await {
        Ok(listed) => listed,
        Err(error) => return findings.add_error(CHECK, &error),
    };
    for pattern in patterns {
        match fitting(pattern, &listed.previews) {
            0 => findings.add(
                CHECK,
                Health::Warning,
                format!("{pattern} fits no stack. If there are previews, compare it with the names in `ebb list`. Case matters"),
            ),
            stacks => findings.add(CHECK, Health::Ok, format!("{pattern} fits {}", count(stacks, "stack"))),
        }
    }
    let (health, message) = workflow(&listed.records, patterns, app.installation.repository.as_deref(), clock::now());
    findings.add("workflow", health, message);
}

fn fitting(pattern: &str, previews: &[Preview]) -> usize {
    let Ok(pattern) = Patterns::from_parameter(pattern) else { return 0 };
    let stacks = previews.iter().flat_map(|preview| &preview.stacks);
    stacks.filter(|one| !pattern.numbers(&one.stack.stack).is_empty()).count()
}

/// Says when a run for all previews has last reported with one of these patterns. Without a `repository`, any counts.
fn workflow(all: &[Records], patterns: &[String], repository: Option<&str>, now: Instant) -> (Health, String) {
    let mut nights = Vec::new();
    for records in all.iter().filter(|records| repository.is_none_or(|name| name.eq_ignore_ascii_case(&records.repository.name)))
    {
        for (scope, at) in &records.nights {
            if scope.split(' ').any(|word| patterns.iter().any(|pattern| pattern == word)) {
                nights.push((*at, records.expects_night(scope, now), &records.repository.name));
            }
        }
    }
    let Some((at, is_recent, name)) = nights.into_iter().max() else {
        let fix =
            "Neither a dry run nor a close counts. Once the dry run is right and its line is removed, run the workflow by hand";
        return (Health::Warning, format!("no night of the workflow has reported yet. {fix}"));
    };
    let last = format!("the workflow of {name} has last reported {}", ago(at, now));
    if is_recent {
        return (Health::Ok, last);
    }
    (Health::Warning, format!("{last}, so closed previews may stay. See in GitHub's tab Actions whether it is disabled or fails"))
}

/// Adds a finding on the account's OIDC provider for GitHub, without which no job can assume the role of the parameter `Repository`.
pub(super) async fn check_provider(app: &App, findings: &mut Findings<'_>) {
    const CHECK: &str = "GitHub role";
    let Some(repository) = &app.installation.repository else { return };
    let arn = format!("arn:{}:iam::{}:oidc-provider/{PROVIDER}", app.installation.partition, app.installation.account);
    let answer =
        aws_sdk_iam::Client::new(&app.config).get_open_id_connect_provider().open_id_connect_provider_arn(&arn).send().await;
    let role = format!("the role {}-{}-github", app.name, app.region);
    let (lack, words) =
        match answer.map_err(|error| aws::failed("iam:GetOpenIDConnectProvider", "allow it to your user or role", &error)) {
            Ok(provider) if provider.client_id_list().iter().any(|audience| audience == AUDIENCE) => {
                return findings.add(
                    CHECK,
                    Health::Ok,
                    format!("the account has GitHub's OIDC provider, through which {repository} assumes {role}"),
                );
            }
            Ok(_) => (
                format!("the account's OIDC provider for GitHub lacks the audience {AUDIENCE}"),
                format!("add-client-id-to-open-id-connect-provider --open-id-connect-provider-arn {arn} --client-id {AUDIENCE}"),
            ),
            Err(error) if error.is("NoSuchEntity") => (
                "the account has no OIDC provider for GitHub".to_owned(),
                format!("create-open-id-connect-provider --url https://{PROVIDER} --client-id-list {AUDIENCE}"),
            ),
            Err(error) => return findings.add_error(CHECK, &error),
        };
    let command = advice::ebb(&app.global).aws_iam(&words);
    findings.add_with_command(
        CHECK,
        Health::Failed,
        format!("{repository} cannot assume {role}, because {lack}. Add it:"),
        &command,
    );
}

#[cfg(test)]
mod tests {
    use ebb_model::pull_request::Repository;
    use ebb_model::time::days;

    use super::*;

    #[test]
    fn only_a_recent_night_of_the_repository_with_one_of_the_patterns_counts() {
        let patterns = ["Shop-pr-{number}-*".to_owned()];
        for (name, scope, days_ago, repository, expected, words) in [
            ("Acme/Shop", "Shop-pr-{number} Shop-pr-{number}-*", 1, Some("acme/shop"), Health::Ok, "has last reported"),
            ("acme/shop", "Shop-pr-{number}-* in us-east-1", 1, None, Health::Ok, "has last reported"),
            ("acme/shop", "Shop-pr-{number}-*", 4, Some("acme/shop"), Health::Warning, "disabled or fails"),
            ("acme/blog", "Shop-pr-{number}-*", 1, Some("acme/shop"), Health::Warning, "has reported yet"),
            ("acme/shop", "Admin-pr-{number}-*", 1, Some("acme/shop"), Health::Warning, "has reported yet"),
        ] {
            let mut records = Records::new(Repository { id: 1, name: name.to_owned() });
            records.nights.insert(scope.to_owned(), Instant::EPOCH + days(10 - days_ago));
            let (health, message) = workflow(&[records], &patterns, repository, Instant::EPOCH + days(10));
            assert!(health == expected && message.contains(words), "{name} {scope}: {message}");
        }
    }
}
