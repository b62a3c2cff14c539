//! Names the due stacks that use a kept one and that its keep does not spare, and prints the keep for them.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_api::keeps::NO_REASON;
use ebb_api::query::{Place, Question};
use ebb_model::time::{days, rounded_up};
use ebb_model::{Instant, StackRef, is_stack_name};
use ebb_render::command::{Flag, Verb};
use ebb_render::list::warning_of_due_users;

use crate::advice;
use crate::app::App;
use crate::screen::Screen;

/// More users than this are those of a shared stack, which no one wants to keep all at once.
const MOST_USERS: usize = 20;

/// The keeps that the command has just set.
pub(super) struct NewKeeps<'a> {
    pub(super) stacks: &'a [&'a StackRef],
    /// All of them last at least until then.
    pub(super) until: Instant,
    pub(super) length: Duration,
    pub(super) why: &'a str,
}

/// The keeps have succeeded, so an error here is only a warning.
pub(super) async fn tell(keeps: NewKeeps<'_>, place: &Place, app: &App, screen: &Screen) {
    let kept = keeps.stacks.iter().copied().cloned().collect();
    let users: Vec<StackRef> = match app.ask(&Question::DueUsers { place: place.clone(), kept, until: keeps.until }).await {
        Ok(users) => users,
        Err(error) => return screen.warn(format!("Ebb cannot tell which due stacks use what you keep: {}", error.message)),
    };
    let Some(warning) = warning_of_due_users(&users) else { return };
    screen.warn(warning);
    let ebb = advice::brief(&app.global, &app.installation.account, []);
    if users.len() > MOST_USERS || !users.iter().all(|user| is_stack_name(&user.stack)) {
        return screen.command("To see their dates", &ebb.write_at(Verb::List.alone(), &place.request()));
    }
    let mut by_region: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for user in &users {
        by_region.entry(&user.region).or_default().push(&user.stack);
    }
    let mut keep = Verb::Keep.alone().flags([Flag::ForDays(rounded_up(keeps.length, days(1)))]);
    if keeps.why != NO_REASON {
        keep = keep.flags([Flag::Why(keeps.why)]);
    }
    let mut commands = Vec::new();
    for (region, names) in by_region {
        commands.push(ebb.write_at(keep.clone().names(names), &place.request_for("", region)));
    }
    let effect = if users.len() == 1 { "To keep it, too" } else { "To keep them, too" };
    screen.commands(effect, commands.iter().map(String::as_str));
}
