//! The event and the mail that say what a sweep will delete, and when.

use serde_json::{Value, json};

use super::{DETAIL_VERSION, MAX_SUBJECT};
use crate::page::{count, day_and_time};
use crate::sweep::{Chosen, Sweep};
use crate::{ExecutionArn, Millis, links, text};

const MAX_NAMED: usize = 100;

/// The announcement of a sweep that waits `until` then. `stacks` are the chosen ones, with their accounts.
pub fn announcement(sweep: &Sweep, app: &str, until: Millis, stacks: &[(String, Chosen)]) -> Value {
    let (when, stacks_in_words) = (day_and_time(until), count(stacks.len(), "stack"));
    let (execution, dashboard) = (links::execution(&sweep.execution), links::dashboard(&sweep.execution, app));
    let named = stacks.iter().take(MAX_NAMED);
    let more = stacks.len().saturating_sub(MAX_NAMED);
    let link = |link: &Option<String>| link.clone().unwrap_or_else(|| sweep.execution.clone());
    let mut mail = format!(
        "To keep a stack, press Keep in the dashboard before {when} UTC, or deploy a change of it. A deployment that changes nothing \
         does not keep it.{}\n\nDashboard: {}\n\n\
         The sweep {} will then delete {stacks_in_words}:\n",
        elsewhere(sweep, stacks),
        link(&dashboard),
        sweep.name
    );
    for (account, chosen) in named.clone() {
        let (stack, region) = (text::display(&chosen.stack), text::display(&chosen.region));
        mail += &format!("  {stack} in {region} of account {account}: {}\n", count(chosen.forecast.resources, "resource"));
    }
    if more > 0 {
        mail += &format!("  and {more} more\n");
    }
    mail += &format!("\nTo keep all of them, stop the execution: {}\n", link(&execution));
    let subject = format!("{app}: {stacks_in_words} will be deleted on {when} UTC (sweep {})", sweep.name);
    json!({
        "detailType": "Ebb Sweep Announced",
        "subject": text::ascii(&subject).chars().take(MAX_SUBJECT).collect::<String>(),
        "text": mail,
        "detail": {
            "version": DETAIL_VERSION, "app": app, "execution": sweep.execution, "sweepId": sweep.sweep_id, "name": sweep.name,
            "until": text::iso(until), "count": stacks.len(), "links": {"execution": execution, "dashboard": dashboard},
            "stacks": named.map(|(account, chosen)| json!({
                "stack": text::display(&chosen.stack), "region": text::display(&chosen.region), "account": account,
                "resources": chosen.forecast.resources,
            })).collect::<Vec<_>>(),
        },
    })
}

/// How to keep the stacks of other accounts, if there are some: the dashboard lists only those of the app's own account.
fn elsewhere(sweep: &Sweep, stacks: &[(String, Chosen)]) -> String {
    let own = ExecutionArn::parse(&sweep.execution).map(|arn| arn.account);
    let Some(own) = own.filter(|own| stacks.iter().any(|(account, _)| account != own)) else { return String::new() };
    format!(" The dashboard lists only the stacks of account {own}. To keep another stack, deploy a change of it.")
}
