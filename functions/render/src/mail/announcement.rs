//! The event and the mail that say what a sweep will delete, and when.

use std::collections::BTreeSet;

use ebb_api::finished::DETAIL_VERSION;
use ebb_engine::sweep::leftovers::choice_in_words;
use ebb_engine::sweep::{Chosen, Sweep};
use ebb_model::aws::links;
use ebb_model::text::count;
use ebb_model::time::words::day_and_time;
use ebb_model::{ExecutionArn, Instant, Request, Scope, text};
use serde_json::{Value, json};

use super::MAX_SUBJECT;
use super::announced_stacks::{self, Room};
use super::body::filled;
use super::kind::{MailKind, Occasion};
use crate::advice::sweep::Commands;
use crate::command::{Ebb, Verb};

/// The state machine that sends it answers with its input and its output, and that answer has at most 256 KiB.
const MAX_BYTES: usize = 110 * 1024;

/// A stack that a sweep will delete.
pub struct Announced {
    pub account: String,
    /// The number of its location.
    pub location: Option<usize>,
    /// The earlier time for which another sweep has announced it.
    pub earlier: Option<Instant>,
    pub chosen: Chosen,
}

/// The announcement in at most `bytes` of JSON. It leaves out each `ebb save` first, then the keeps, down to one as an example,
/// then lost data, and then names.
pub fn announce(bytes: usize, sweep: &Sweep, ebb: &Ebb, until: Instant, stacks: &[Announced]) -> Value {
    let mut room = Room { names: stacks.len(), losses: stacks.len(), commands: stacks.len(), saves: stacks.len() };
    loop {
        let announcement = naming(room, sweep, ebb, until, stacks);
        if room.names == 0 || announcement.to_string().len() <= bytes.min(MAX_BYTES) {
            return announcement;
        }
        let count = if room.saves > 0 {
            &mut room.saves
        } else if room.commands > 1 {
            &mut room.commands
        } else if room.losses > 0 {
            &mut room.losses
        } else {
            &mut room.names
        };
        *count -= count.div_ceil(16);
    }
}

/// Returns the event and the mail of an announcement, with as many names, losses and commands as `room` allows.
fn naming(room: Room, sweep: &Sweep, ebb: &Ebb, until: Instant, stacks: &[Announced]) -> Value {
    let app = ebb.name.as_str();
    let (when, stacks_in_words) =
        (day_and_time(until), [sweep.options.scope().before_stack(), &count(stacks.len(), "stack")].concat());
    let (execution, dashboard) = (links::execution(&sweep.execution), links::dashboard(&sweep.execution, app));
    let named = stacks.iter().take(room.names);
    let link = |link: &Option<String>| link.clone().unwrap_or_else(|| sweep.execution.clone());
    let age = sweep.age_in_words().map(|age| format!(" (older than {age})")).unwrap_or_default();
    let deploy = if sweep.counts_pushes() {
        "deploy it again"
    } else {
        "deploy a change of it. A deployment that changes nothing does not count"
    };
    let mut to_keep = if sweep.scope() == Scope::Leftovers {
        format!("To keep the leftovers of a stack for now, run its keep command before {when} UTC.")
    } else {
        format!("To keep a stack, run its keep command or press Keep in the dashboard before {when} UTC, or {deploy}.")
    };
    if stacks.iter().any(|one| !one.chosen.to_save.is_empty()) {
        to_keep += " To save data for good, press Save in the dashboard, or run its save command with the names that you need.";
    }
    to_keep += &elsewhere(sweep, ebb, stacks);
    let earlier = stacks.iter().filter_map(|one| one.earlier);
    let warning = earlier.clone().min().map_or_else(String::new, |first| {
        let (some, first) = (count(earlier.count(), "stack"), day_and_time(first));
        format!("Another sweep has announced {some} of this list already, and deletes from {first} UTC. Keep those before their own time.")
    });
    let lead =
        format!("The sweep {} will delete {stacks_in_words}{age} on {when} UTC. Act only if something has to stay.", sweep.name);
    let paragraphs: Vec<String> =
        [&lead, &warning, &to_keep].iter().filter(|one| !one.is_empty()).map(|one| filled("", one)).collect();
    let mut mail = paragraphs.join("\n\n") + "\n";
    mail += &announced_stacks::list(stacks, room, &Commands::new(ebb.clone(), sweep), until);
    mail += "\n";
    if sweep.options.delete_logs {
        mail += "\nThe log groups that AWS has made for these stacks are lost, too.\n";
    }
    if sweep.scope() == Scope::Stack {
        mail += "\nThis mail names the lost data that the states show. `ebb plan` also asks AWS.\n";
    }
    mail += &format!("\nDashboard: {}\n", link(&dashboard));
    mail += &format!("\nIt chooses {}.\n", choice_in_words(&sweep.options, &sweep.locations));
    mail += &format!(
        "\n{}, stop the execution: {}\n",
        if warning.is_empty() { "To cancel the sweep" } else { "To cancel this sweep, but not the other one" },
        link(&execution)
    );
    mail.extend(ExecutionArn::parse(&sweep.execution).map(|arn| format!("  {}\n", ebb.write(Verb::Stop.with_name(arn.name)))));
    let subject = format!("{app}: {stacks_in_words} will be deleted on {} (sweep {})", first_delete(stacks, until), sweep.name);
    let mut announcement = json!({
        "detailType": "Ebb Sweep Announced",
        "subject": text::ascii(&subject).chars().take(MAX_SUBJECT).collect::<String>(),
        "text": mail,
        "detail": {
            "version": DETAIL_VERSION, "app": app, "execution": sweep.execution, "sweepId": sweep.sweep_id, "name": sweep.name,
            "until": text::iso(until), "count": stacks.len(), "links": {"execution": execution, "dashboard": dashboard},
            "stacks": named.map(stack).collect::<Vec<_>>(),
        },
    });
    if sweep.scope() == Scope::Leftovers {
        announcement["detail"][ebb_model::RequestOption::OnlyLeftovers] = true.into();
    }
    let all_owners: BTreeSet<&String> = stacks.iter().filter_map(|one| one.chosen.owner.as_ref()).collect();
    let kind = MailKind::for_occasion(Occasion::Announcement { stacks: stacks.len() });
    announcement["attributes"] = kind.attributes(all_owners.iter().copied());
    if announcement["attributes"].get("owner").is_some() {
        announcement["detail"]["owners"] = json!(all_owners);
    }
    announcement
}

/// Returns the earliest time at which any sweep deletes one of the stacks, with `or later` if their times differ. Whoever reads
/// only the subject must not learn a date after the one on which another sweep deletes the stack.
fn first_delete(stacks: &[Announced], until: Instant) -> String {
    let times: BTreeSet<Instant> = stacks.iter().map(|one| one.earlier.unwrap_or(until)).collect();
    let first = day_and_time(times.first().copied().unwrap_or(until));
    if times.len() > 1 { format!("{first} UTC or later") } else { format!("{first} UTC") }
}

/// Returns the entry of a stack in the event's detail.
fn stack(Announced { account, chosen, earlier, .. }: &Announced) -> Value {
    let (stack, region) = (text::display(&chosen.stack), text::display(&chosen.region));
    let mut stack = json!({"stack": stack, "region": region, "account": account, "resources": chosen.forecast.resources});
    if let Some(at) = earlier {
        stack["until"] = text::iso(*at).into();
    }
    if let Some(owner) = &chosen.owner {
        stack["owner"] = owner.as_str().into();
    }
    stack
}

/// Says how to reach the stacks that the dashboard lacks, if there are some. Its buttons would reach their namesakes.
fn elsewhere(sweep: &Sweep, ebb: &Ebb, stacks: &[Announced]) -> String {
    let Some(own) = ExecutionArn::parse(&sweep.execution).map(|arn| arn.account) else { return String::new() };
    let mut words = String::new();
    if stacks.iter().any(|one| one.account != own) {
        words += &format!(
            " The dashboard lists only the stacks of account {own}. The commands work there, and in the stack's own account if that \
             may send events to Ebb."
        );
    }
    let mut at_home = stacks.iter().filter(|one| one.account == own).filter_map(|one| sweep.locations.get(one.location?));
    if ebb.defaults.is_some()
        && at_home.any(|at| {
            !ebb.place_flags(&Request { bucket: at.bucket.clone(), prefix: at.prefix.clone().into(), ..Request::default() })
                .is_empty()
        })
    {
        words += " A stack whose commands name a prefix or a bucket may not be the one in the dashboard.";
    }
    words
}
