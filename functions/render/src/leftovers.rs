//! What a person reads of leftovers that need attention, and the commands that end the call.
//!
//! The commands name each entry by its whole ID. Several entries can share any other name, and a mail is read later.

use ebb_engine::sweep::stuck::{KEY_OF_UNKNOWN_DATA, Orphans, StuckLeftover};
use ebb_model::message::with_flags;
use ebb_model::request::{MAX_ID_BYTES, MAX_IDS, OnlyLeftovers};
use ebb_model::text::{it_or_them, sentence};
use ebb_model::{Instant, Request, RequestOption, is_stack_name};

use crate::command::{Command, Ebb, Flag, NextCommand, Verb};

/// The commands of one call, in the order in which a person needs them.
#[derive(Default)]
pub struct CallCommands {
    /// It only shows more.
    pub details: Option<NextCommand>,
    /// These end the call, after any deletes by hand.
    pub ending: Vec<NextCommand>,
    /// It ends the call, too, and leaves all in AWS.
    pub dismissal: Option<NextCommand>,
}

impl CallCommands {
    pub fn all(self) -> Vec<NextCommand> {
        self.details.into_iter().chain(self.ending).chain(self.dismissal).collect()
    }

    /// Returns the commands for a screen with many calls: without the dismissal, unless that is the only one.
    pub fn shortest(self) -> Vec<NextCommand> {
        let has_other = self.details.is_some() || !self.ending.is_empty();
        if has_other { CallCommands { dismissal: None, ..self }.all() } else { self.all() }
    }
}

struct Writer<'a> {
    ebb: &'a Ebb,
    stack: &'a str,
    request: &'a Request,
    left_before: Option<Instant>,
}

/// What stays, why, and what a person has to do in AWS.
pub fn stuck_in_words(stuck: &StuckLeftover) -> String {
    let Some(orphans) = &stuck.orphans else {
        let what = if stuck.what.is_empty() { stuck.name.clone() } else { format!("{} ({})", stuck.what, stuck.name) };
        let advice = " No command helps: remove that cause, or delete it by hand if it is still the stack's.";
        return format!(
            "{what}. {}{}",
            sentence(&with_flags(&stuck.reason)),
            if stuck.deleted_with.is_empty() { advice } else { "" }
        );
    };
    let mut words = format!("{}.", stuck.what);
    match orphans.by_hand.len() + orphans.to_dismiss.len() {
        0 => {}
        some if !orphans.to_confirm.is_empty() => words += &format!(" You have to delete {some} of them by hand."),
        1 if orphans.by_hand.is_empty() => words += " If it exists, you have to delete it by hand.",
        _ if !orphans.to_dismiss.is_empty() => words += " You have to delete by hand those that exist.",
        all => words += &format!(" You have to delete {} by hand.", it_or_them(all)),
    }
    if orphans.holds_keys {
        words += &format!(" {KEY_OF_UNKNOWN_DATA}.");
    }
    words
}

/// The commands that delete it and that dismiss it. `request` says where its stack is.
pub fn commands_for_stuck(stuck: &StuckLeftover, ebb: &Ebb, request: &Request) -> Vec<NextCommand> {
    call_for_stuck(stuck, ebb, request).all()
}

/// Returns the commands that show, delete and dismiss a leftover that needs attention. There are none if the stack's name is not
/// valid.
pub fn call_for_stuck(stuck: &StuckLeftover, ebb: &Ebb, request: &Request) -> CallCommands {
    if !is_stack_name(&stuck.stack) {
        return CallCommands::default();
    }
    let writer = Writer { ebb, stack: &stuck.stack, request, left_before: stuck.left_before };
    match &stuck.orphans {
        Some(orphans) if *orphans != Orphans::default() => writer.for_orphans(orphans),
        _ if stuck.more > 0 => CallCommands {
            details: Some(writer.command("To see them, with their commands", Verb::Leftovers.with_name(&stuck.stack))),
            ..CallCommands::default()
        },
        _ => {
            let ids = std::slice::from_ref(&stuck.id);
            let delete = (!stuck.deleted_with.is_empty()).then(|| writer.delete("To delete it", &stuck.deleted_with, ids));
            CallCommands { ending: Vec::from_iter(delete), dismissal: Some(writer.leave(ids)), ..CallCommands::default() }
        }
    }
}

impl Writer<'_> {
    /// Returns the commands for orphans: to see those that a person has to look for, to dismiss, and to delete the confirmable
    /// ones.
    fn for_orphans(&self, Orphans { to_confirm, by_hand, to_dismiss, .. }: &Orphans) -> CallCommands {
        let all = [&to_confirm[..], by_hand, to_dismiss].concat();
        let mut call = CallCommands::default();
        if all.len() > to_confirm.len() {
            call.details = Some(
                self.command("To see what to look for in AWS", Verb::Leftovers.with_name(self.stack).flags([Flag::Verbose])),
            );
        }
        if !to_dismiss.is_empty() {
            call.ending.push(self.dismiss("Then dismiss what Ebb cannot ask AWS about", to_dismiss));
        }
        let fields =
            [RequestOption::DeleteData.field(), RequestOption::DeleteRetained.field(), RequestOption::ConfirmResources.field()]
                .map(str::to_owned);
        let which = if call.details.is_some() { "the rest" } else { it_or_them(all.len()) };
        // A request has limited room. JSON adds a few bytes to each ID.
        let longest = to_confirm.iter().map(String::len).max().unwrap_or(0) + 4;
        for ids in to_confirm.chunks((MAX_ID_BYTES / longest).clamp(1, MAX_IDS)) {
            call.ending.push(self.delete(&format!("To delete {which}"), &fields, ids));
        }
        if !by_hand.is_empty() && to_confirm.is_empty() {
            // Without a sweep of leftovers, nothing else asks AWS again.
            let effect = "Then let Ebb ask AWS again, and delete the leftovers that the plan shows";
            call.ending.push(NextCommand { effect: effect.to_owned(), ..self.delete("", &[], &[]) });
        }
        if all.len() > to_dismiss.len() {
            call.dismissal = Some(self.leave(&all));
        }
        call
    }

    /// Returns the `ebb leftovers delete` with the options in `fields`. It names `ids` only if `confirmResources` is among them.
    fn delete(&self, effect: &str, fields: &[String], ids: &[String]) -> NextCommand {
        let mut options = Request::default();
        options.options.only_leftovers = self.left_before.map(OnlyLeftovers::Before);
        options.options.switch_on_fields(fields);
        if fields.iter().any(|field| field == RequestOption::ConfirmResources.field()) {
            options.confirm_resources = ids.to_vec();
        }
        self.command(
            &format!("{effect}, with the other leftovers that the plan shows"),
            Verb::DeleteLeftovers.with_options(&options).names([self.stack]),
        )
    }

    /// Returns the `ebb leftovers dismiss` that leaves these entries in AWS for good.
    fn leave(&self, ids: &[String]) -> NextCommand {
        self.dismiss(&format!("To leave {} in AWS for good", it_or_them(ids.len())), ids)
    }

    fn dismiss(&self, effect: &str, ids: &[String]) -> NextCommand {
        self.command(effect, Verb::DismissLeftovers.with_name(self.stack).flags(ids.iter().map(|id| Flag::Name(id))))
    }

    fn command(&self, effect: &str, command: Command) -> NextCommand {
        NextCommand { effect: effect.to_owned(), command: self.ebb.write_at(command, self.request) }
    }
}
