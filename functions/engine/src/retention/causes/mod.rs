//! Decides which resources of a run stay for a cause of their own. [`OwnCause`] lists all causes in their order, and
//! [`Evidence::find`] says what each of them means for a stack and for leftovers. `docs/guide/what-gets-deleted.md` tells users the
//! results.
//!
//! A resource has one status and one reason, so the first cause that fits wins, unless a later one has a higher
//! [rank](super::finding::Rank). For example, a table has the policy `Retain`, and another stack uses it. Its reason is the policy.
//! With `deleteRetained` that cause does not fit, so its reason is the other stack.
//!
//! What fails, is guarded or is blocked has no cause here: it stays in the state, as `crate::waves` decides. What shows only in a
//! delete or a write is in `super::after_calls`.

mod bucket_key;
mod checks;
pub mod disposition;
pub mod doubts;
mod in_use;
pub(crate) mod key_uses;
mod left_again;
mod marked;
mod orphans;
mod other_copies;
pub mod retained_elsewhere;

use std::borrow::Cow;

pub use bucket_key::BucketKey;
use ebb_model::Scope;

use super::chosen::ChosenLeftovers;
use super::finding::Finding;
use super::indexed_run::IndexedRun;
use super::write::along::{Along, retain_held};
use super::write::{Stays, Written, shared, write};
use crate::graph::Reasons;
use crate::marks::MarkedNeed;
use crate::neighbours::NeighbourVerdict;
use crate::{Graph, RunRecord, TaskResult};

/// A cause that is in neither order below would never apply, so it does not compile.
#[deny(dead_code)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OwnCause {
    /// The request, the `DeletionPolicy` or a guardrail retains it.
    Policy,
    /// A mark has a person's choice, or says that something outside the run needs it.
    Marked,
    /// Another stack has adopted it since, and has left it again.
    LeftAgain,
    /// Another stack records it.
    Recorded,
    /// Another stack has retained it.
    RetainedElsewhere,
    /// `cdkd destroy` has retained it again.
    RetainedAgain,
    /// Its entry ends without a delete, for example because a deployed stack takes over a log group.
    EntryEnds,
    /// Another stack needs it.
    Needed,
    /// A resource of the run needs it by a mark, and stays after all.
    NeededBySurvivor,
    /// Ebb has a doubt, for example because its own policy lets others read it.
    Doubt,
    /// A mark, an old record or another stack's bucket says that data needs it.
    NeededByData,
    /// It encrypts the state bucket, or Ebb may not ask that.
    BucketKey,
    /// What an earlier deployment has left needs it.
    NeededByOrphan,
    /// Its own check has refused its delete.
    Checked,
    /// A CloudFormation stack has imported it.
    InCloudFormation,
    /// It encrypts snapshots or backups that the run has not made.
    OtherCopies,
    /// It encrypts data that AWS knows of.
    EncryptsData,
    /// It is the alias of a key that stays, and data may name it.
    AliasOfKey,
}

/// These causes apply to the first record, and again whenever the run has read its neighbours. So repeating one must be harmless.
const FROM_BUCKET: &[OwnCause] = &[
    OwnCause::Policy,
    OwnCause::Marked,
    OwnCause::LeftAgain,
    OwnCause::Recorded,
    OwnCause::RetainedElsewhere,
    OwnCause::RetainedAgain,
    OwnCause::EntryEnds,
    OwnCause::Needed,
    OwnCause::NeededBySurvivor,
    OwnCause::Doubt,
    OwnCause::NeededByData,
    OwnCause::BucketKey,
    // The last three can have retained another such resource.
    OwnCause::NeededBySurvivor,
];

/// These causes apply in each plan. All checks come before the first delete, so a dry run shows what they retain.
const FROM_AWS: &[OwnCause] = &[
    OwnCause::NeededByOrphan,
    OwnCause::Checked,
    OwnCause::InCloudFormation,
    OwnCause::OtherCopies,
    OwnCause::EncryptsData,
    OwnCause::AliasOfKey,
];

/// Holds what the state bucket and AWS say about the resources of a run, apart from their own records.
pub struct Evidence<'a> {
    /// Has what the bucket says about the entries, for the first record of a run for leftovers.
    pub choice: Option<ChosenLeftovers>,
    pub neighbours: &'a NeighbourVerdict,
    pub marked: &'a [MarkedNeed],
    /// Only the stack's own history raises these doubts.
    pub doubtful: Reasons,
    pub bucket_key: BucketKey,
    pub answers: Answers<'a>,
}

/// Holds what AWS has said in the last wave.
#[derive(Default)]
pub struct Answers<'a> {
    pub(crate) results: Vec<&'a TaskResult>,
    /// Says whether what stays for an orphan can have changed.
    pub(crate) are_about_orphans: bool,
}

impl<'a> Evidence<'a> {
    /// Makes the evidence for a second look during a run. Only the neighbours can change under the lock.
    pub fn from_neighbours(neighbours: &'a NeighbourVerdict) -> Evidence<'a> {
        Evidence {
            choice: None,
            neighbours,
            marked: &[],
            doubtful: Reasons::new(),
            bucket_key: BucketKey::None,
            answers: Answers::default(),
        }
    }

    /// Returns what stays for one cause. The match has no wildcard, so a new cause needs an answer for both scopes.
    fn find(&self, cause: OwnCause, state: &IndexedRun<'_>) -> Stays<'_> {
        use Scope::{Leftovers, Stack};
        let barred = |findings: fn(&ChosenLeftovers) -> Cow<'_, [Finding]>| {
            self.choice.as_ref().map_or(Stays::Nothing, |choice| Stays::Barred(findings(choice)))
        };
        match (cause, state.scope) {
            // The fate of a resource has its policy and the choices in its marks, and the record begins with the fates. The needs in
            // its marks are among those of `Needed` and `NeededByData`.
            (OwnCause::Policy | OwnCause::Marked, Stack) => Stays::Nothing,
            (OwnCause::Policy, Leftovers) => barred(|choice| choice.own_findings().into()),
            (OwnCause::Marked, Leftovers) => barred(|choice| Cow::from(&choice.marked)),
            // A state that records a resource is later than any list, and than `retained.json`.
            (OwnCause::LeftAgain | OwnCause::RetainedAgain | OwnCause::EntryEnds, Stack) => Stays::Nothing,
            (OwnCause::LeftAgain, Leftovers) => barred(|choice| Cow::from(&choice.left_again)),
            (OwnCause::RetainedAgain, Leftovers) => barred(|choice| Cow::from(&choice.retained_again)),
            (OwnCause::EntryEnds, Leftovers) => barred(|choice| Cow::from(&choice.last_words)),
            (OwnCause::Recorded, Stack) => Stays::Shared(&self.neighbours.shared),
            // There is no record to hand over, so `Needed` treats it as in use.
            (OwnCause::Recorded, Leftovers) => Stays::Nothing,
            (OwnCause::RetainedElsewhere, Stack) => {
                Stays::Retained(retained_elsewhere::in_stack(state, &self.neighbours.retained), Along::OtherStacksPolicy)
            }
            (OwnCause::RetainedElsewhere, Leftovers) => barred(|choice| Cow::from(&choice.retained_elsewhere)),
            (OwnCause::Needed, Stack) => Stays::Needed(Cow::Borrowed(&self.neighbours.needed)),
            (OwnCause::Needed, Leftovers) => Stays::Retained(in_use::by_states(state, self.neighbours), Along::Nothing),
            (OwnCause::NeededBySurvivor, Stack) => Stays::Retained(marked::for_survivors(state), Along::ForData),
            (OwnCause::NeededByData, Stack) => Stays::Retained(marked::for_data(state, self.marked), Along::ForData),
            // `Marked` has read these marks, and each plan retains what the leftovers that stay need.
            (OwnCause::NeededBySurvivor | OwnCause::NeededByData | OwnCause::AliasOfKey, Leftovers) => Stays::Nothing,
            (OwnCause::Doubt, Stack) => Stays::Retained(doubts::in_stack(state, self), Along::Doubt),
            (OwnCause::Doubt, Leftovers) => Stays::Retained(doubts::among_leftovers(state, self), Along::Nothing),
            (OwnCause::BucketKey, Stack | Leftovers) => Stays::Needed(Cow::Owned(self.bucket_key.needs(state))),
            (OwnCause::NeededByOrphan, Stack) => Stays::Retained(orphans::find(state, &self.answers), Along::ForData),
            // An orphan has an entry of its own, which names what it needs.
            (OwnCause::NeededByOrphan, Leftovers) => Stays::Nothing,
            (OwnCause::Checked, Stack) => Stays::Retained(checks::find(state), Along::AfterCheck),
            // The plan settles these when AWS has said which leftovers exist. But an import must not hide the check's own reason.
            (OwnCause::Checked, Leftovers) if self.answers.results.iter().any(|result| result.is_adopted) => Stays::Refused,
            (OwnCause::Checked, Leftovers) => Stays::Nothing,
            // The check refuses the whole stack, because its state is out of date.
            (OwnCause::InCloudFormation, Stack) => Stays::Nothing,
            (OwnCause::InCloudFormation, Leftovers) => {
                Stays::Retained(in_use::by_cloudformation(state, &self.answers), Along::Nothing)
            }
            (OwnCause::OtherCopies, Stack) => Stays::Retained(other_copies::in_stack(state), Along::Nothing),
            (OwnCause::OtherCopies, Leftovers) => Stays::Retained(other_copies::among_leftovers(state), Along::Nothing),
            (OwnCause::EncryptsData, Stack) => Stays::Retained(key_uses::in_stack(state), Along::Nothing),
            (OwnCause::EncryptsData, Leftovers) => Stays::Retained(key_uses::among_leftovers(state), Along::Nothing),
            (OwnCause::AliasOfKey, Stack) => Stays::Retained(key_uses::aliases(state), Along::Nothing),
        }
    }

    /// Writes into the record what stays. Returns the retained resources whose marks may end if AWS is asked.
    pub fn apply(mut self, record: &mut RunRecord, graph: &Graph) -> Vec<String> {
        if let Some(choice) = &mut self.choice {
            choice.move_list_into(record);
        }
        in_use::note_users(record, self.neighbours);
        IndexedRun::with(record, graph, |state| {
            let written = self.write_all(FROM_BUCKET, state);
            // Like a teardown, a dry run settles the shared resources last, when it is known what else stays.
            if state.record.run.dry_run {
                shared::foresee(state);
            }
            written.to_ask_about
        })
    }

    fn write_all(&self, causes: &[OwnCause], state: &mut IndexedRun<'_>) -> Written {
        let mut written = Written::default();
        for &cause in causes {
            // Whether the data of a key outlives the run depends on what the earlier causes have retained.
            if cause == OwnCause::EncryptsData {
                key_uses::note(state, &self.answers);
            }
            let stays = self.find(cause, state);
            write(state, stays, &mut written);
            // What has just been retained can need something by a mark in turn.
            while cause == OwnCause::NeededBySurvivor
                && let Stays::Retained(findings, along) = self.find(cause, state)
                && !findings.is_empty()
            {
                write(state, Stays::Retained(findings, along), &mut written);
            }
        }
        written
    }
}

/// Applies what the last wave has found. Returns whether it has retained anything.
pub(crate) fn apply_answers(state: &mut IndexedRun<'_>, answers: Answers<'_>) -> bool {
    let found = answers.results.iter().filter_map(|result| Some((result.id.clone(), result.other_copies?)));
    state.record.traces.other_copies.extend(found);
    let no_neighbours = NeighbourVerdict::default();
    let evidence = Evidence { answers, ..Evidence::from_neighbours(&no_neighbours) };
    let mut has_retained = evidence.write_all(FROM_AWS, state).has_retained;
    if state.scope == Scope::Stack && state.record.run.options.made_within.is_some() {
        has_retained |= retain_held(state);
    }
    if has_retained {
        evidence.write_all(&[OwnCause::NeededBySurvivor, OwnCause::AliasOfKey], state);
    }
    has_retained
}
