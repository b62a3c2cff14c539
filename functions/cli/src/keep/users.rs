//! Prints the keep for the due stacks that use a kept one.

use std::collections::BTreeMap;

use ebb_core::request::command::{Flag, Verb};
use ebb_core::tell::client::{Place, Question, warning_of_due_users};
use ebb_core::{Millis, StackRef, is_stack_name};
use serde_json::json;

use crate::advice;
use crate::app::App;
use crate::request::set_place;
use crate::screen::Screen;

const DAY: Millis = 86_400_000;

/// `ms` is how long the keep lasts. The keep itself has succeeded, so an error here is only a warning.
pub(super) async fn offer_keeps(kept: &[&StackRef], ms: Millis, place: &Place, app: &App, screen: &Screen) {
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
    let mut commands = Vec::new();
    for (region, names) in by_region {
        let mut request = json!({ "region": region });
        set_place(&mut request, place);
        commands.push(ebb.write_at(Verb::Keep.alone().names(names).flags([Flag::ForDays(ms.div_ceil(DAY))]), &request));
    }
    screen.warn(warning_of_due_users(users.len()));
    let effect = if users.len() == 1 { "To keep it, too" } else { "To keep them, too" };
    screen.commands(effect, commands.iter().map(String::as_str));
}
