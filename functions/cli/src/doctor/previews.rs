//! Checks the way from GitHub to the previews, for an installation with the parameter `Previews`.

use std::collections::BTreeSet;

use ebb_api::previews::{Previews, Wanted};
use ebb_api::query::{Place, Question};
use ebb_engine::previews::records::{Records, parse_scope};
use ebb_model::pull_request::{OwnedPatterns, Patterns};
use ebb_model::text::{self, count};
use ebb_model::time::words::ago;
use ebb_model::{Instant, StackRef, root_of};
use futures::{StreamExt, stream};

use super::{Findings, Health};
use crate::accounts::AT_ONCE;
use crate::app::App;
use crate::{advice, aws, clock};

const MAX_NAMED: usize = 5;
const PROVIDER: &str = "token.actions.githubusercontent.com";
/// The audience that the role's trust policy asks for.
const AUDIENCE: &str = "sts.amazonaws.com";

/// The previews of all repositories in one account.
struct InAccount<'a> {
    account: &'a str,
    stacks: BTreeSet<StackRef>,
    records: Vec<Records>,
}

/// Adds findings for each repository: on its patterns, on when its workflow has last reported, and on the previews in these `places`
/// that no workflow covers.
pub(super) async fn check_stacks_and_workflows(app: &App, places: &[Place], findings: &mut Findings<'_>) {
    const CHECK: &str = "previews";
    let patterns = Vec::from_iter(app.installation.previews.iter().flat_map(|owned| owned.patterns.words()).cloned());
    if patterns.is_empty() {
        return;
    }
    let wanted = Box::new(Wanted { patterns, ..Wanted::default() });
    let ask =
        async |place: &Place| app.ask::<Previews>(&Question::Previews { place: place.clone(), wanted: wanted.clone() }).await;
    let answers: Vec<_> = stream::iter(places).map(ask).buffered(AT_ONCE).collect().await;
    let mut accounts = Vec::new();
    for (place, answer) in places.iter().zip(answers) {
        let account = app.account_of(place);
        match answer {
            Ok(Previews { previews, records, .. }) => {
                let stacks = previews.into_iter().flat_map(|preview| preview.stacks).map(|one| one.stack).collect();
                accounts.push(InAccount { account, stacks, records });
            }
            Err(error) if place.target.is_none() => findings.add_error(CHECK, &error),
            // The check of the target roles has the way out.
            Err(error) => findings.add(CHECK, Health::Warning, format!("not checked in account {account}: {error}")),
        }
    }
    if accounts.is_empty() {
        return;
    }
    let records = Vec::from_iter(accounts.iter().flat_map(|found| &found.records).cloned());
    for owned in &app.installation.previews {
        for pattern in owned.patterns.words() {
            match fitting(pattern, &accounts) {
                0 => findings.add(
                    CHECK,
                    Health::Warning,
                    format!(
                        "{pattern} fits no stack. If there are previews, compare it with the names in `ebb list`. Case matters"
                    ),
                ),
                stacks => findings.add(CHECK, Health::Ok, format!("{pattern} fits {}", count(stacks, "stack"))),
            }
        }
        let (health, message) = workflow(&records, owned.patterns.words(), owned.repository.as_deref(), clock::now());
        findings.add("workflow", health, message);
        for found in &accounts {
            let stacks = uncovered(owned, found, clock::now());
            if !stacks.is_empty() {
                let (account, stacks) = (found.account, text::first(&stacks, MAX_NAMED, ", "));
                let fix = "Its workflow must name that account and their pattern. To print one that does:";
                let message = format!("no night of a workflow covers these previews in account {account}: {stacks}. {fix}");
                findings.add_with_command("workflow", Health::Warning, message, &advice::ebb(&app.global).configure(&[]));
            }
        }
    }
}

fn fitting(pattern: &str, accounts: &[InAccount<'_>]) -> usize {
    let Ok(pattern) = Patterns::from_parameter(pattern) else { return 0 };
    accounts.iter().flat_map(|found| &found.stacks).filter(|one| !pattern.numbers(&one.stack).is_empty()).count()
}

/// Returns the names of the repository's stacks for which no night has recently looked in their account and region.
fn uncovered(owned: &OwnedPatterns, found: &InAccount<'_>, now: Instant) -> Vec<String> {
    let mut nights = Vec::new();
    for records in found.records.iter().filter(|records| owned.repository.is_none() || owned.is_of(&records.repository.name)) {
        nights.extend(
            records.nights.keys().filter(|scope| records.expects_night(scope, now)).filter_map(|scope| parse_scope(scope)),
        );
    }
    let mut names = BTreeSet::new();
    for StackRef { stack, region } in found.stacks.iter().filter(|one| !owned.patterns.numbers(&one.stack).is_empty()) {
        let is_covered =
            nights.iter().any(|(patterns, only)| !patterns.numbers(stack).is_empty() && only.is_none_or(|only| only == region));
        if !is_covered {
            names.insert(root_of(stack).to_owned());
        }
    }
    Vec::from_iter(names)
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
        let of = repository.map_or_default(|name| format!(" of {name}"));
        return (Health::Warning, format!("no night of the workflow{of} has reported yet. {fix}"));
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
    let repository = Vec::from_iter(app.installation.previews.iter().filter_map(|owned| owned.repository.as_deref())).join(", ");
    if repository.is_empty() {
        return;
    }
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
                    format!(
                        "the account has GitHub's OIDC provider, through which {repository} can assume {role}. Ebb cannot see \
                         whether GitHub uses another subject or issuer there, which needs a role of your own"
                    ),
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
    fn a_preview_is_covered_only_by_a_recent_night_of_its_repository_with_its_pattern_and_region() {
        let owned = OwnedPatterns::other("acme/shop=Shop-{number} Shop-{number}-*").unwrap();
        let stacks =
            ["Shop-1", "Shop-1-Api", "Blog-1"].map(|name| StackRef { stack: name.to_owned(), region: "us-east-1".to_owned() });
        for (name, scope, days_ago, expected) in [
            ("acme/shop", "Shop-{number} Shop-{number}-*", 1, ""),
            ("acme/shop", "Shop-{number}-* in us-east-1", 1, "Shop-1"),
            ("acme/shop", "Shop-{number}-* in eu-west-1", 1, "Shop-1 Shop-1-Api"),
            ("acme/shop", "Shop-{number} Shop-{number}-*", 4, "Shop-1 Shop-1-Api"),
            ("acme/blog", "Shop-{number} Shop-{number}-*", 1, "Shop-1 Shop-1-Api"),
        ] {
            let mut records = Records::new(Repository { id: 1, name: name.to_owned() });
            records.nights.insert(scope.to_owned(), Instant::EPOCH + days(10 - days_ago));
            let found = InAccount { account: "", stacks: stacks.clone().into(), records: vec![records] };
            assert_eq!(uncovered(&owned, &found, Instant::EPOCH + days(10)).join(" "), expected, "{name} {scope}");
        }
    }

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
