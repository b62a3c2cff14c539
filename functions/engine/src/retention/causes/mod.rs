//! Decides which resources of a run stay for a cause of their own, and which cause wins. What has to stay *with* such a resource
//! is the question of [`crate::needs`], which most causes call. `docs/guide/what-gets-deleted.md` tells users the results.
//!
//! A resource has one status and one reason, so the first cause that fits wins. These are all causes, in their order:
//!
//! | when | cause | where |
//! | --- | --- | --- |
//! | before the first record | the request, an earlier choice, the `DeletionPolicy` | [`disposition`] |
//! | with the first record | what these, and final snapshots, need in their own stack | [`crate::needs`] |
//! | [`Causes::apply`] | for a leftover: its entry, its marks and other lists | [`ChosenLeftovers`] |
//! | | for a leftover: a state records or needs it | [`leftovers`] |
//! | | another stack records it | [`shared`] |
//! | | another stack has retained it | [`retained_elsewhere`] |
//! | | another stack needs it, or has access to it | [`needed`] |
//! | | another stack's leftover is in it or needs it; an earlier teardown has left it | [`NeighbourVerdict::add_marked`] |
//! | | Ebb has a doubt, for example because its own policy lets others read it | [`doubts`] |
//! | | a mark, an old record or another stack's bucket says that data needs it | [`crate::marks`] |
//! | | it encrypts the state bucket, or Ebb may not ask that | [`needed`] |
//! | after that | Ebb may not write its mark, or the list for its log group | [`after_calls`] |
//! | when AWS has answered | what an earlier deployment has left needs it | [`crate::orphans`] |
//! | [`apply_answers`] | CloudFormation has it, or it encrypts a copy or other data | [`leftovers`], [`other_copies`], [`key_uses`] |
//! | | its own check has found a user in AWS, a doubt, or that cdkd has [taken over](crate::older_cdkd::taken_over) a bucket | [`checks`] |
//! | in each plan | for a leftover: a check refuses it, another one needs it, or the run is full | [`leftovers`] |
//! | after a delete | its provider has skipped a remnant, or its parent stays after all | [`after_calls`] |
//!
//! For example, a table has the policy `Retain`, and another stack uses it. Its reason is the policy. With `deleteRetained` that
//! cause does not fit, so its reason is the other stack. Only three causes replace an earlier reason, because theirs tells a
//! person more: [`ChosenLeftovers`], a state that records a leftover, and a mark that Ebb may not write.
//!
//! To add a cause, follow `CONTRIBUTING.md#add-a-cause-for-which-data-stays`.
//!
//! What fails, is guarded or is blocked has no cause here: it stays in the state, as `crate::waves` decides.

pub(crate) mod after_calls;
pub(crate) mod blocking_survivors;
mod checks;
pub mod disposition;
pub mod doubts;
pub(crate) mod key_uses;
pub(crate) mod leftovers;
pub(crate) mod needed;
mod other_copies;
pub(crate) mod plan_state;
pub mod retained_elsewhere;
pub(crate) mod shared;
mod whole;

use ebb_model::text;
use plan_state::PlanState;

use crate::critical_path::CriticalPath;
use crate::graph::Reasons;
use crate::leftovers::choice::ChosenLeftovers;
use crate::marks::{MarkedNeed, retain_for_holders, retain_for_marks};
use crate::neighbours::{Need, Needable, NeighbourVerdict};
use crate::{Graph, RunRecord, TaskResult};

/// Holds what the state bucket says about the resources of a run, apart from their own records.
pub struct Causes<'a> {
    /// Says which leftovers a run with `onlyLeftovers` may delete. Any other run has `None`.
    pub choice: Option<ChosenLeftovers>,
    pub neighbours: &'a NeighbourVerdict,
    pub marked: &'a [MarkedNeed],
    /// Only the stack's own history raises these doubts.
    pub doubtful: Reasons,
    pub bucket_key: BucketKey,
}

/// Says what Ebb knows about the default key of the state bucket.
pub enum BucketKey {
    /// The bucket has no key of its own, or the run deletes no key.
    None,
    /// The key has this ARN, ID or alias.
    Is(String),
    /// Ebb's role may not ask for the key.
    Denied,
}

impl<'a> Causes<'a> {
    /// Makes the causes for a second look during a run. It needs only the neighbours, because only they can change under the
    /// lock.
    pub fn from_neighbours(neighbours: &'a NeighbourVerdict) -> Causes<'a> {
        Causes { choice: None, neighbours, marked: &[], doubtful: Reasons::new(), bucket_key: BucketKey::None }
    }

    /// Writes into the record what stays. Returns the retained resources whose marks may end if AWS is asked.
    pub fn apply(self, record: &mut RunRecord, graph: &Graph) -> Vec<String> {
        if let Some(choice) = self.choice {
            choice.apply(record);
        }
        if record.run.is_of_leftovers() {
            leftovers::retain_for_states(record, self.neighbours);
        } else {
            shared::share(record, graph, &CriticalPath::from_graph(graph), &self.neighbours.shared);
            retained_elsewhere::apply(record, graph, &self.neighbours.retained);
            needed::retain_for_others(record, graph, &self.neighbours.needed);
            retain_for_holders(record, graph);
        }
        let mut doubtful = doubts::with_outside_readers(&record.run, graph.nodes(), &self.neighbours.admitted);
        doubtful.extend(self.doubtful);
        doubtful.extend(self.neighbours.unanswered.clone());
        doubts::retain(record, graph, &doubtful);
        let askable = retain_for_marks(record, graph, self.marked);
        retain_bucket_key(record, graph, &self.bucket_key);
        if record.run.dry_run && !record.run.is_of_leftovers() {
            shared::foresee_in(record, graph);
        }
        askable
    }
}

/// Retains the default key of the state bucket, or every unconfirmed key if Ebb may not ask which one that is. Without that key,
/// cdkd and Ebb could write nothing into the state bucket, and read nothing that was written with it.
fn retain_bucket_key(record: &mut RunRecord, graph: &Graph, key: &BucketKey) {
    let run = &record.run;
    let what = format!("the default key of the state bucket {}", text::display(&run.bucket));
    let (keys, why) = match key {
        BucketKey::None => return,
        BucketKey::Is(key) => (
            Vec::from_iter(Needable::from_nodes(graph.nodes(), &run.region).keys(key, &run.bucket_region)),
            format!("it is {what}"),
        ),
        BucketKey::Denied => {
            let kms_nodes = graph.nodes().iter().filter(|node| node.row.resource_type.starts_with("AWS::KMS::"));
            let keys = kms_nodes.filter(|node| record.confirmation(node).is_none()).map(|node| node.id.clone());
            (keys.collect(), format!("it may be {what}. Allow s3:GetEncryptionConfiguration on the bucket"))
        }
    };
    needed::retain_for_others(record, graph, &keys.into_iter().map(|id| (id, Need::Retain(why.clone()))).collect());
}

/// Applies what the checks of the wave `asked` have found. Returns whether it has retained anything.
pub(crate) fn apply_answers(state: &mut PlanState<'_>, asked: u64, results: &[TaskResult]) -> bool {
    leftovers::adopt(state, asked, results);
    let for_users = checks::apply(state);
    let for_copies = other_copies::apply(state, asked, results);
    let for_other_data = key_uses::apply(state, asked, results);
    for_users || for_copies || for_other_data
}
