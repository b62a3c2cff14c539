//! Prints the keep for the due stacks that use a kept one.

use std::collections::BTreeMap;

use ebb_core::base::text;
use ebb_core::request::command::{Flag, Verb, flag};
use ebb_core::tell::client::{NO_REASON, Place, Question, warning_of_due_users};
use ebb_core::{Millis, StackRef, is_stack_name};
use serde_json::json;

use crate::advice;
use crate::app::App;
use crate::request::set_place;
use crate::screen::Screen;

const DAY: Millis = 86_400_000;
/// More users than this are those of a shared stack, which no one wants to keep all at once.
const MOST_USERS: usize = 20;

/// `ms` is how long the keep lasts. The keep itself has succeeded, so an error here is only a warning.
pub(super) async fn offer_keeps(kept: &[&StackRef], ms: Millis, why: &str, place: &Place, app: &App, screen: &Screen) {
    let question = Question::DueUsers { place: place.clone(), kept: kept.iter().copied().cloned().collect(), ms };
    let users: Vec<StackRef> = match app.ask(&question).await {
        Ok(users) => users,
        Err(error) => return screen.warn(format!("Ebb cannot tell which due stacks use what you keep: {}", error.message)),
    };
    let mut by_region: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for user in users.iter().filter(|user| is_stack_name(&user.stack)) {
        by_region.entry(&user.region).or_default().push(&user.stack);
    }
    if by_region.is_empty() {
        return;
    }
    let ebb = advice::brief(&app.global, &app.installation.account, []);
    let mut request = json!({});
    set_place(&mut request, place);
    screen.warn(warning_of_due_users(users.len()));
    if users.len() > MOST_USERS {
        return screen.command("To see their dates", &ebb.write_at(Verb::List.alone(), &request));
    }
    let reason = flag("--why", Some(text::display(why)).filter(|why| why != NO_REASON));
    let keep = Verb::Keep.alone().flags([Flag::ForDays(ms.div_ceil(DAY))]).settings(reason);
    let mut commands = Vec::new();
    for (region, names) in by_region {
        request["region"] = region.into();
        commands.push(ebb.write_at(keep.clone().names(names), &request));
    }
    let effect = if users.len() == 1 { "To keep it, too" } else { "To keep them, too" };
    screen.commands(effect, commands.iter().map(String::as_str));
}
