//! The verdicts for a preview that was due.

use std::time::Duration;

use ebb_catalog::parts::is_store;
use ebb_engine::leftovers::remains::{Remainder, Standing};
use ebb_engine::previews::progress::Deleted;
use ebb_engine::previews::records::Attention;
use ebb_engine::previews::{ListOfLeftovers, Preview};
use ebb_model::id::nesting;
use ebb_model::message::with_flags;
use ebb_model::time::days;
use ebb_model::{RunResult, StackRef, text};

use super::stays::ambiguities;
use super::{Level, Outcome, Swept, Verdict, Words, date, stack_in_words};
use crate::command::{Flag, Verb};

const WAY_OUT: &str = "Remove the cause, set an option such as --delete-data or --remove-protection, or use ebb destroy.";
const LONG_WAIT: Duration = days(14);
/// A job's annotation and a comment name so many leftovers.
pub(super) const MOST_NAMED: usize = 10;

impl Words {
    pub fn due(&self) -> Verdict {
        Verdict::new(Outcome::Due, "is due: the next run deletes it")
    }

    pub fn gone(&self) -> Verdict {
        Verdict::new(Outcome::Gone, "has nothing to delete")
    }

    pub fn not_found(&self) -> Verdict {
        let failed = Verdict::unanswered(RunResult::StackNotFound, "No stack fits the patterns with this number.");
        Verdict { headline: "has no stack".to_owned(), ..failed }
    }

    /// For a preview that has become due since the plan that a person has agreed to.
    pub fn not_in_plan(&self) -> Verdict {
        let skipped = Verdict::new(Outcome::Busy, "is skipped: the plan did not delete it");
        Verdict { is_undecided: true, ..skipped.saying(Level::Warning, "Run the command again.") }
    }

    /// For leftovers whose number is no pull request of this repository.
    pub fn without_pull_request(&self, preview: &Preview) -> Verdict {
        let details = "GitHub finds no pull request with this number, so its leftovers are another repository's.";
        Verdict {
            commands: self.to_see_leftovers(preview),
            is_undecided: true,
            ..Verdict::new(Outcome::Doubtful, "has only leftovers, which stay").saying(Level::Warning, details)
        }
    }

    /// The stacks are gone, and the run was not to delete their leftovers.
    pub fn deleted(&self, swept: &Swept) -> Verdict {
        let deleted = self.success();
        if swept.not_deleted.is_empty() {
            return deleted;
        }
        let headline = format!("{}, but something stays in AWS", deleted.headline);
        Verdict { headline, ..deleted.saying(Level::Warning, format!("Ebb warns: {}", swept.not_deleted.join(" "))) }
    }

    /// The plan of `--delete-everything` for a preview that has stacks. Only their teardowns write the proof for what follows them.
    pub fn would_delete_everything(&self) -> Verdict {
        let details = "Ebb would then also delete what their earlier deployments have provably left, such as a renamed table with its data.";
        Verdict { details: details.to_owned(), ..self.success() }
    }

    /// No sweep may take so many stacks, and a preview goes whole.
    pub fn too_large(&self, stacks: usize, most: usize) -> Verdict {
        let details = format!(
            "It has {stacks} stacks, but Ebb deletes at most {most} together. Raise the parameter MaxStacks, or use ebb destroy."
        );
        Verdict::failed(RunResult::Refused, details)
    }

    pub fn success(&self) -> Verdict {
        match self.is_plan {
            true => Verdict { result: RunResult::DryRun, ..Verdict::new(Outcome::WouldBeDeleted, "would be deleted") },
            false => Verdict { result: RunResult::Deleted, ..Verdict::new(Outcome::Deleted, "is deleted") },
        }
    }

    /// The end of `--delete-everything`. `has_deleted` says whether this run has deleted a stack or a leftover, or would.
    pub fn with_leftovers(&self, preview: &Preview, swept: &Swept, has_deleted: bool) -> Verdict {
        let mut sentences = Vec::new();
        // What stays for a cause that Ebb knows needs one mail. A red job each night would add nothing to that.
        let mut is_stuck = false;
        for list in preview.leftovers.iter().filter(|list| !swept.held.contains(&list.stack)) {
            let is_unexpected =
                |one: &&Remainder| one.standing.needs_attention() || !self.is_plan && !one.standing.stays_on_purpose();
            for one in list.remains.iter().filter(is_unexpected) {
                is_stuck |= !list.is_ambiguous && (one.standing == Standing::Deletable || swept.has_failed());
                let why = match &one.why {
                    _ if list.is_ambiguous => "its stack also fits another pull request".to_owned(),
                    Some(why) => text::display(&with_flags(why)),
                    None => why_it_stays(one.standing).to_owned(),
                };
                sentences.push(format!("The {} of {} stays: {why}.", remainder_in_words(one), stack_in_words(&list.stack)));
            }
        }
        let end = if has_deleted { self.success() } else { self.gone() };
        if sentences.is_empty() && preview.own_lists().flat_map(|list| &list.remains).any(awaits_notice) {
            return self.awaiting_notice(preview, end, has_deleted);
        }
        if sentences.is_empty() {
            // No entry covers these warnings, or a run for leftovers would have come after the teardown.
            return if has_deleted && !self.is_plan && preview.leftovers.is_empty() { self.deleted(swept) } else { end };
        }
        let problems = if is_stuck { swept.problems.join(" ") } else { String::new() };
        let details = format!("{} {problems}", text::first(&sentences, MOST_NAMED, " ")).trim().to_owned();
        let verdict = match (is_stuck, has_deleted) {
            (true, _) => {
                let failed = Verdict::failed(swept.failure.unwrap_or(RunResult::Partial), details);
                Verdict { headline: "has leftovers that need attention".to_owned(), ..failed }
            }
            (false, true) => Verdict {
                headline: format!("{}, but something stays in AWS", end.headline),
                ..end.saying(Level::Warning, details)
            },
            (false, false) => Verdict::new(Outcome::Doubtful, "has only leftovers, which stay").saying(Level::Warning, details),
        };
        Verdict { commands: self.to_see_leftovers(preview), attention: Some(Attention::Leftovers), ..verdict }
    }

    /// All that stays of the preview does so on purpose, and some of it only until its notice is over.
    fn awaiting_notice(&self, preview: &Preview, end: Verdict, has_deleted: bool) -> Verdict {
        let mut sentences = Vec::new();
        for list in preview.own_lists() {
            for one in list.remains.iter().filter(|one| awaits_notice(one)) {
                let when =
                    one.notice_ends_at.map_or("a week after a mail has named it".to_owned(), |at| format!("after {}", date(at)));
                let what = format!("{} of {}", remainder_in_words(one), stack_in_words(&list.stack));
                sentences.push(format!("cdkd has retained the {what}, which a night deletes {when}."));
            }
        }
        let verdict = match has_deleted {
            true => Verdict { headline: format!("{}, but something stays in AWS", end.headline), ..end },
            // A first night would comment on every pull request that cdkd's own job has ever cleaned up.
            false => Verdict { is_silent: !self.is_close, ..Verdict::new(Outcome::Waiting, "has only what cdkd has retained") },
        };
        verdict.saying(Level::Notice, text::first(&sentences, MOST_NAMED, " "))
    }

    /// Returns the commands that spare all that the notice names of this list. Only data can be saved, so the rest is dismissed.
    pub fn ways_out_of_notice(&self, list: &ListOfLeftovers) -> Vec<String> {
        let stack = &list.stack.stack;
        let (mut data, mut commands) = (Vec::new(), Vec::new());
        for one in list.remains.iter().filter(|one| one.is_to_announce()) {
            if is_store(&one.resource_type) {
                data.push(one.physical_id.as_str());
            } else {
                commands.push(Verb::DismissLeftovers.with_name(stack).flags([Flag::Name(&one.physical_id)]));
            }
        }
        if !data.is_empty() {
            commands.insert(0, Verb::Save.with_name(stack).names(data));
        }
        let request = ebb_model::Request { region: Some(list.stack.region.clone()), ..self.place.request() };
        commands.into_iter().map(|command| self.ebb.write_at(command, &request)).collect()
    }

    fn to_see_leftovers(&self, preview: &Preview) -> Vec<crate::command::NextCommand> {
        let lists = preview
            .leftovers
            .iter()
            .filter(|list| list.remains.is_empty() || list.remains.iter().any(|one| !one.standing.stays_on_purpose()));
        lists
            .flat_map(|list| self.commands("To see the leftovers, and how to delete them", Verb::Leftovers, [&list.stack]))
            .collect()
    }

    /// `judged` is the preview before its teardown, and `now` what is left of it. Both are the same for a plan.
    pub fn not_deleted(&self, judged: &Preview, now: &Preview, swept: &Swept, spared: &[StackRef]) -> Verdict {
        let mut sentences = swept.problems.clone();
        for stack in spared {
            let name = stack_in_words(stack);
            sentences.push(format!("{name} has terminationProtection. To delete it, set --remove-protection."));
        }
        if swept.has_way_out {
            sentences.push(WAY_OUT.to_owned());
        }
        sentences.extend(ambiguities(now));
        for left in &now.stacks {
            let name = stack_in_words(&left.stack);
            match judged.stacks.iter().find(|before| before.stack == left.stack) {
                None if nesting::is_nested(&left.stack.stack) => sentences.push(format!(
                    "The nested stack {name} has outlived its parent. Delete it with ebb destroy and --allow-nested-child."
                )),
                None => sentences.push(format!("{name} was created meanwhile. Run the job again.")),
                Some(before) if left.last_push_at > before.last_push_at => {
                    sentences.push(format!("{name} was deployed again meanwhile. Run the job again."));
                }
                Some(_) => {}
            }
        }
        if sentences.is_empty() {
            sentences.push("Its teardown has ended without a result. ebb history says what has happened.".to_owned());
        }
        let failed = Verdict::failed(swept.failure.unwrap_or(RunResult::Refused), sentences.join(" "));
        let headline = if self.is_plan { "would stay, and needs attention".to_owned() } else { failed.headline.clone() };
        Verdict { headline, commands: swept.commands.clone(), ..failed }
    }

    /// Another preview needs this one, as that of a stacked pull request can. That ends by itself, unless it has `waited` for long.
    pub fn waits_for_preview(&self, swept: &Swept, waited: Duration) -> Verdict {
        let public = "A night deletes it once the other preview no longer needs it.";
        let waits = Verdict { public, ..Verdict::new(Outcome::Waiting, "waits for another preview") };
        let details = format!("{} {public}", swept.problems.join(" "));
        if waited < LONG_WAIT {
            return waits.saying(Level::Notice, details);
        }
        let details = format!("{details} Deploy that preview without this one, or close its pull request.");
        Verdict { attention: Some(Attention::NotDeleted), ..waits.saying(Level::Warning, details) }
    }

    /// The pull request was reopened after its teardown had started.
    pub fn reopened(&self, now: &Preview, deleted: &[Deleted], swept: &Swept) -> Verdict {
        let (lost, is_whole) = (lost_in_words(deleted), !swept.has_failed());
        let mut reopened = Verdict::new(Outcome::Reopened, "was reopened during its teardown");
        if lost.is_none() && is_whole {
            return reopened.saying(Level::Warning, "Ebb has deleted nothing of it.");
        }
        let with_data = Vec::from_iter(now.leftovers.iter().filter(|list| list.has_data).map(|list| &list.stack));
        let next = match with_data.is_empty() {
            true => "Deploy the whole preview again.",
            false => {
                "Its retained data is left, and a plain deployment can fail at that. ebb restore brings the stacks back with it."
            }
        };
        let lost = lost.unwrap_or_else(|| "Ebb has deleted no whole stack.".to_owned());
        let rest = if is_whole { "" } else { " A stack may be deleted in part." };
        reopened.result = RunResult::Deleted;
        reopened.commands = self.commands("To restore it", Verb::Restore, with_data);
        Verdict { public: next, ..reopened.saying(Level::Warning, format!("{lost}{rest} {next}")) }
    }

    /// Someone has stopped a sweep of the run. `swept` is the last one of this preview, if it `has_begun`.
    pub fn stopped(&self, has_begun: bool, deleted: &[Deleted], swept: &Swept) -> Verdict {
        let mut sentences = vec!["Someone has stopped the run.".to_owned()];
        sentences.extend(lost_in_words(deleted));
        if !swept.endangered.is_empty() {
            sentences.push(format!("This data may be lost: {}.", swept.endangered.join("; ")));
        }
        let (headline, public) = match has_begun {
            true => ("may be deleted in part", "Someone has stopped its teardown. The next night deletes the rest."),
            false => ("is not deleted", "Someone has stopped the run. The next night deletes it."),
        };
        if has_begun {
            sentences.push("A stack may be deleted in part: ebb history says what is gone.".to_owned());
        }
        sentences.push("The next night goes on, unless someone keeps the preview or gives it the label.".to_owned());
        let failed = Verdict::unanswered(RunResult::Interrupted, sentences.join(" "));
        // The stopped sweep sends its own mail. Only a preview that has lost something gets a comment.
        Verdict { headline: headline.to_owned(), public, is_undecided: !has_begun, ..failed }
    }

    /// Adds to the verdict of a preview that `stays` what its teardown had `deleted` before someone kept or labelled it.
    pub fn stays_in_part(&self, stays: Verdict, deleted: &[Deleted]) -> Verdict {
        let Some(lost) = lost_in_words(deleted) else { return stays };
        stays.saying(Level::Warning, format!("Its teardown had begun by then. {lost} A later run deletes the rest."))
    }
}

fn awaits_notice(one: &Remainder) -> bool {
    one.standing == Standing::AwaitsNotice
}

/// `table Orders`.
pub fn remainder_in_words(one: &Remainder) -> String {
    let name = one.id.split_once('/').map_or(one.id.as_str(), |(_, logical_id)| logical_id);
    text::display(&format!("{} {name}", one.noun))
}

pub(super) fn why_it_stays(standing: Standing) -> &'static str {
    match standing {
        Standing::PendingDeletion => "AWS deletes it after its waiting period",
        Standing::AwaitsNotice => "cdkd has retained it, so a night deletes it only a week after a mail has named it",
        Standing::Saved => "someone has saved it, or data that needs it",
        Standing::Needed => "something else needs it",
        Standing::ForAccount => "others in the account can rely on it",
        Standing::OnlyUsed => "the preview has only written to it",
        Standing::SetByHand => "someone has protected or shared it, or data that needs it",
        Standing::AwsBackups => "AWS retains these backups",
        Standing::OtherDates => "its dates do not fit this pull request",
        Standing::Unproven => "Ebb cannot prove that it is the preview's",
        Standing::Deletable | Standing::Stuck => "Ebb could not delete it",
    }
}

/// Says what the sweeps of a run have deleted, or returns `None` if that is no whole stack and no data.
fn lost_in_words(deleted: &[Deleted]) -> Option<String> {
    let mut lost = Vec::new();
    for Deleted { stack, data } in deleted {
        let name = stack_in_words(stack);
        lost.push(if data.is_empty() { name } else { format!("{name} with {}", data.join(", ")) });
    }
    (!lost.is_empty()).then(|| format!("Ebb has deleted {}.", lost.join("; ")))
}
