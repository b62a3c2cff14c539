//! Finds the leftovers that another stack has adopted and left again. The latest entry decides whether one stays.
//!
//! For example, a preview left a table in January. `Staging` imported it, and retained it yesterday. The preview's entry is old enough
//! for a sweep, but the table stays until that of `Staging` is.

use std::time::Duration;

use ebb_model::cdkd::state::RetainedFile;
use ebb_model::time::words;
use ebb_model::{Code, Instant, Run, StackRef};

use crate::leftovers::ONLY_IF_CONFIRMED;
use crate::retention::chosen::ChosenLeftovers;
use crate::retention::finding::{Finding, Note, Rank};
use crate::same::{Known, Sameness};
use crate::stored::list::{Entry, Kind, LeftBy, List};

/// cdkd notes `keptAt` a moment after Ebb has noted the time of an entry.
const SAME_TEARDOWN: Duration = Duration::from_mins(10);

impl ChosenLeftovers {
    /// Applies the list of a stack that may have adopted a resource and left it again. The later entry decides. But about
    /// a log group, the stack that has recorded it decides, and not one that has only written to it.
    pub fn add_list(&mut self, run: &Run, other_stack: &StackRef, list: &List) {
        let (mut findings, mut recorded) = (Vec::new(), Vec::new());
        let own =
            Vec::from_iter(self.listed.entries.iter().map(|(id, entry)| (id, entry, Known::from_entry(entry, &run.region))));
        for other in list.entries.iter().filter(|other| !other.is_copy() && other.kind != Kind::PendingDeletion) {
            // A history says only that the stack had it at some time.
            let is_from_events = other.kind == Kind::Orphan && other.saved_row.is_none();
            let known = Known::from_entry(other, &other_stack.region);
            let may_be_it = own
                .iter()
                .filter(|(_, entry, own)| own.compare_names(&known) != Sameness::Different && entry.key() != other.key());
            for &(id, entry, _) in may_be_it {
                let place = format!("{} in {}", other_stack.stack, other_stack.region);
                let is_chosen = other.has_choice_without_mark() && !entry.has_other_unique_id(other);
                if is_chosen && entry.is_confirmed_by(run) {
                    self.overridden.insert(id.clone());
                }
                if is_chosen && !entry.is_confirmed_by(run) {
                    let why = format!("{ONLY_IF_CONFIRMED}: someone has chosen to retain it among the leftovers of {place}");
                    findings.push(Finding::new(id, Code::RetainedByRequest, why));
                } else if entry.is_of_writer() && other.is_recorded_log_group() {
                    let why = format!("{place} has recorded it, so Ebb deletes it only as a leftover of that stack");
                    // A reason that advises a flag or a confirmation would mislead.
                    recorded.push(Finding::new(id, Code::StillNeeded, why).ranked(Rank::OverOptions).noting(Note::LeftAgain));
                } else if entry.is_recorded_log_group() && other.is_of_writer() {
                    // The time to undo counts from the last writer.
                    if let Some(why) = other.too_young(run) {
                        findings.push(Finding::new(id, Code::Retained, format!("{place} has written to it, so {why}")));
                    }
                } else if entry.left_state_at() < other.left_state_at() && !(is_from_events && entry.row_name().is_some()) {
                    findings.push(
                        Finding::new(id, Code::StillNeeded, format!("{place} has left it again later")).noting(Note::LeftAgain),
                    );
                } else if (entry.cause == Some(LeftBy::MadeByAws)
                    || entry.facts.is_only_retained && !other.facts.is_only_retained)
                    && other.retains_log_group()
                    && !lifts_retention(run, entry, other)
                {
                    findings.push(Finding::new(
                        id,
                        Code::Retained,
                        format!("{place} has retained it. With confirmResources, Ebb deletes it"),
                    ));
                }
            }
        }
        // These come last, so that they do not hide a choice in the same list.
        self.left_again.extend(findings.into_iter().chain(recorded));
    }

    /// Applies the `retained.json` of `stack`. `None` is a file that Ebb cannot read, and so cannot change.
    pub fn add_retained_file(&mut self, run: &Run, stack: &str, file: Option<&RetainedFile>) {
        let stack_entries =
            self.listed.entries.iter().filter(|(_, entry)| entry.kind == Kind::Retained && entry.origin().0 == stack);
        for (id, entry) in Vec::from_iter(stack_entries.map(|(id, entry)| (id.clone(), entry.clone()))) {
            let Some(file) = file else {
                let path = run.key().sibling(stack).retained();
                self.retained_again.push(Finding::new(
                    &id,
                    Code::NotChecked,
                    format!("Ebb cannot read {path}, which may let a deployment adopt it"),
                ));
                continue;
            };
            let found = file.entries_of(&entry.resource_type, &entry.physical_id);
            // A later deployment has adopted it, and `cdkd destroy` has retained it again.
            let retained_at = file.retained_at(&entry.resource_type, &entry.physical_id);
            let is_young = |at: &Instant| {
                *at > entry.left_at + SAME_TEARDOWN && run.options.only_leftovers.is_none_or(|only| !only.takes(*at))
            };
            if let Some(at) = retained_at.filter(is_young) {
                self.retained_again.push(Finding::new(
                    &id,
                    Code::Retained,
                    format!("it is too young: cdkd retained it again on {}", words::in_utc(at)),
                ));
            }
            self.listed.adoptable.extend((!found.is_empty()).then_some((id, found)));
        }
    }
}

/// Says whether the request may delete the log group `entry`, which another stack has `retained` before.
fn lifts_retention(run: &Run, entry: &Entry, retained: &Entry) -> bool {
    entry.is_confirmed_by(run) || retained.never().is_none() && retained.missing_option(run).is_none()
}
