//! Below the leftovers of a stack or a preview: how to rescue its keys, to restore it, and to free its names.

use std::cmp::Reverse;
use std::time::Duration;

use ebb_api::query::{Leftover, Leftovers};
use ebb_engine::restore::ways_back::Comeback;
use ebb_engine::stored::list::Kind;
use ebb_model::account_of_role;
use ebb_model::text::count;
use ebb_model::time::days;
use ebb_model::time::words::in_utc;
use ebb_render::command::Ebb;
use ebb_render::restore::ways_back::all_ways_back_in_words;
use ebb_render::view::ProblemGroup;

use crate::accounts::OfPlace;
use crate::screen::{Screen, Tone};

/// An entry of an earlier release does not say how long its key waits.
const SHORTEST_WAIT: Duration = days(7);

/// Puts the ways back of an answer into words and commands. `pattern` can also be the name of one stack.
pub(super) fn in_words(found: &OfPlace<Leftovers>, pattern: &str, ebb: &Ebb) -> Vec<ProblemGroup> {
    all_ways_back_in_words(&found.answer.ways_back, pattern, ebb, &found.place.request())
}

/// Whether a way back has a command that deletes leftovers, or the person is in the middle of one.
pub(super) fn needs_no_delete(answer: &Leftovers, is_one_stack: bool) -> bool {
    let has_delete = answer.ways_back.iter().flat_map(|ways| &ways.without_data).any(|way| way.request.is_some());
    is_one_stack && has_delete || answer.ways_back.iter().any(|ways| ways.comeback == Comeback::Imported)
}

/// Prints when AWS deletes each key that is pending deletion, and how to rescue it. Without `--verbose`, only the newest key of
/// each logical ID.
pub(super) fn print_keys(found: &OfPlace<Leftovers>, ebb: &Ebb, screen: &Screen) {
    let account = found.place.target.as_ref().map_or(ebb.home.as_str(), |target| account_of_role(&target.role_arn));
    let mut keys: Vec<&Leftover> =
        found.answer.leftovers.iter().filter(|left| left.entry.kind == Kind::PendingDeletion).collect();
    let all = keys.len();
    keys.sort_by_key(|left| (&left.stack, &left.entry.id, Reverse(left.entry.left_at)));
    keys.dedup_by(|older, newer| !screen.is_verbose && older.stack == newer.stack && older.entry.id == newer.entry.id);
    for key in &keys {
        let at = in_utc(key.entry.facts.aws_deletes_at.unwrap_or(key.entry.left_at + SHORTEST_WAIT));
        let effect = format!(
            "AWS deletes the key {} on {at} or later, unless someone has rescued it. To rescue it{}",
            key.name(),
            ebb.signed_in_to(account)
        );
        screen.commands(&effect, ebb.rescue_key(&key.entry.physical_id, &key.stack.region, account).iter().map(String::as_str));
    }
    if keys.len() < all {
        screen.text("", screen.paint(Tone::Soft, format!("--verbose shows {}.", count(all - keys.len(), "older key"))));
    }
}
