//! Changes of status without a call: deletes that take too long, resources that a failure blocks, and nested stacks whose
//! resources are settled.

use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

use ebb_model::id::nesting;
use ebb_model::time::words;
use ebb_model::{Code, DeleteError, Instant, Reason, Scope, text};

use super::blocking::{BlockingState, blocking_state, blocking_states};
use super::plan_state::PlanState;
use super::{bound, helpers, last_call};
use crate::marks::reaches;
use crate::needs::{Cause, HowItStays, Link, Stay, Survivor, walk};
use crate::stored::record::Existence;
use crate::{ResourceRecord, Status};

/// How long a deletion protection may take to be switched on again after its resource timed out.
const RESTORE: Duration = Duration::from_mins(5);
/// How long the worker may be unable to read the state or to use its role.
const LONGEST_UNAVAILABLE: Duration = Duration::from_mins(10);
/// How long AWS may throttle a delete before its timeout begins. A thousand REST APIs take more than eight hours.
const LONGEST_THROTTLE: Duration = Duration::from_hours(12);

/// Fails the deletes that are still in progress after their type's timeout, and notes how long the others may take. The resource
/// stays in the state, and AWS may still delete it. This is checked only for resources that have just `answered`: another one may
/// have been deleted since its last poll, for example during a pause. A crash is no answer.
pub(super) fn deadlines(state: &mut PlanState<'_>, answered: Vec<usize>) {
    for node in answered {
        let in_progress = |r: &&ResourceRecord| r.status == Status::InProgress && !r.has_reason(Code::WorkerCrashed);
        let Some(resource) = state.row(node).filter(in_progress) else { continue };
        if resource.check.unknown_since.is_set() && state.record.at - resource.check.unknown_since >= LONGEST_UNAVAILABLE {
            let message = format!("for 10 minutes: {}", resource.message.as_deref().unwrap_or("no answer"));
            state.settle(node, Status::Failed, Code::Unavailable, message);
            continue;
        }
        let timeout = state.timeout(node);
        // While AWS throttles every call, the delete has not begun.
        let begun_at = if resource.delete.accepted_at.is_set() {
            resource.delete.accepted_at
        } else {
            resource.delete.started_at + LONGEST_THROTTLE
        };
        let begun_at = resource.begun_again_at().unwrap_or(begun_at);
        let elapsed = state.record.at - begun_at;
        let context = &resource.delete.callback_context;
        let failure = match &context.failure {
            Some(failure) if elapsed >= timeout + RESTORE => failure.clone(),
            None if elapsed >= timeout => timed_out(state, node, resource, timeout),
            _ => {
                let error_deadline = context.error.as_ref().and_then(|error| error.until);
                let worker_deadline =
                    (resource.check.unknown_since.is_set()).then_some(resource.check.unknown_since + LONGEST_UNAVAILABLE);
                let delete_deadline = begun_at + timeout + if context.failure.is_some() { RESTORE } else { Duration::ZERO };
                if let Some(resource) = state.row_mut(node) {
                    resource.delete.waits_until =
                        error_deadline.into_iter().chain(worker_deadline).fold(delete_deadline, Instant::min);
                }
                continue;
            }
        };
        // Before the delete fails, another call undoes what the run has changed for it, unless AWS has accepted the delete.
        if context.failure.is_none() && context.has_to_undo() && context.requested_at.is_none() {
            if let Some(resource) = state.row_mut(node) {
                resource.delete.callback_context.fail(failure);
            }
            continue;
        }
        if let Some(resource) = state.row_mut(node) {
            (resource.delete.remedy, resource.delete.last_error) = (failure.remedy, None);
            (resource.reason, resource.message) = (Some(failure.reason), Some(text::display(&failure.message)));
        }
        let at = state.record.at;
        last_call::fail(state, node, at);
    }
}

/// Returns the error of a delete that has taken too long: `HoldsRetained` if it is in use and a retained resource needs it, and
/// otherwise `ResourceTimeout`.
fn timed_out(state: &PlanState<'_>, node: usize, resource: &ResourceRecord, timeout: Duration) -> DeleteError {
    let last: Vec<&str> = resource.reason.iter().map(Reason::name).chain(resource.message.as_deref()).collect();
    let last = if last.is_empty() { String::new() } else { format!("; last: {}", last.join(": ")) };
    let is_said = matches!(&resource.reason, Some(Reason::Aws(code)) if !ebb_catalog::THROTTLES.contains(&code.as_str()));
    let unsaid = if is_said { None } else { resource.delete.last_error.as_ref() };
    let before = unsaid.map(|error| format!("; the last error of AWS: {error}"));
    let message = format!("not deleted after {}{last}{}", words::duration(timeout), before.unwrap_or_default());
    // After a time that the request has shortened, it is too early to say that waiting does not help.
    let remedy = if timeout >= state.critical_path.timeout(node) { resource.delete.remedy } else { None };
    // AWS does not delete a resource that is in use, so another run would not help.
    let by = state.graph.needed_by(node).iter().find(|&&by| state.row(by).is_some_and(ResourceRecord::is_retained));
    if is_in_use(resource)
        && let Some(&by) = by
    {
        let message = format!("{message}; {} is retained and needs it", text::display(state.id(by)));
        return DeleteError::fatal(Code::HoldsRetained, message);
    }
    DeleteError { remedy, ..DeleteError::fatal(Code::ResourceTimeout, message) }
}

/// Says whether the last answer of its delete was that the resource is in use.
fn is_in_use(resource: &ResourceRecord) -> bool {
    let error = resource.delete.callback_context.error.as_ref();
    error.is_some_and(|error| error.in_use && resource.reason.as_ref() == Some(&error.reason))
}

/// Blocks the resources that a failed or blocked resource needs. With `nested_too`, also settles nested stacks after their
/// resources. That can delete their states, so it is not for a dry run, and comes only after the preflight checks. Returns the
/// blocking state of every node.
pub(super) fn settle(state: &mut PlanState<'_>, nested_too: bool) -> Vec<BlockingState> {
    helpers::settle(state);
    loop {
        let blocking_states = settle_once(state, nested_too);
        // If the bucket of a helper is blocked now, the helper needs its handler again.
        if !helpers::settle(state) {
            return blocking_states;
        }
    }
}

/// Goes once through the graph: blocks the waiting resources that have a blocker, and with `nested_too` settles nested stacks.
/// Returns the blocking state of every node.
fn settle_once(state: &mut PlanState<'_>, nested_too: bool) -> Vec<BlockingState> {
    let graph = state.graph;
    let mut settling = Settling { blocking_states: blocking_states(state), held: held(state), roots: HashMap::new(), state };
    for &node in graph.in_order() {
        if settling.state.status(node) == Some(Status::Blocked) {
            // A resource that needs this one may have been settled just now.
            settling.update_blocking_state(node);
        }
        if settling.state.status(node) != Some(Status::Waiting) {
            continue;
        }
        if !graph.nodes()[node].row.is_nested_stack() {
            if let Some(by) = settling.blocker(node) {
                settling.block(node, by);
            }
        } else if nested_too {
            settling.nested(node);
        }
        settling.update_blocking_state(node);
    }
    settling.blocking_states
}

/// What stays in the state with a resource that is retained, guarded or skipped, each with all its reasons.
fn held(state: &PlanState<'_>) -> BTreeMap<usize, Vec<Stay>> {
    let cause = |row: &ResourceRecord| match Cause::from_retained_row(row) {
        // A part is left to whichever stack deletes its whole, so it does not hold that.
        Some(Cause::Shared) if row.stay.shared.as_ref().is_some_and(|shared| shared.part_of.is_some()) => None,
        // `shared` has decided what else stays with a resource that another stack records.
        Some(Cause::Shared) => Some(Cause::Skipped),
        None if row.has_reason(Code::Guarded) => Some(Cause::Guard),
        None if row.status != Status::Skipped || row.resource_type == "AWS::CloudFormation::Stack" => None,
        None if ebb_catalog::parts::is_store(&row.resource_type) => Some(Cause::SkippedData),
        None => Some(Cause::Skipped),
        retained => retained,
    };
    let survivors: Vec<Survivor> = state.rows().filter_map(|(node, row)| Some(Survivor { node, cause: cause(row)? })).collect();
    let (guarded, others): (Vec<Survivor>, Vec<Survivor>) =
        survivors.into_iter().partition(|survivor| survivor.cause == Cause::Guard);
    let exists = |node: usize| state.status(node).is_some_and(|status| status != Status::Deleted);
    // A store that is retained itself has its own cause, which has decided what stays with it.
    let is_held = |node: usize| exists(node) && state.status(node) != Some(Status::Retained);
    let stays = [walk(&state.links, &others, HowItStays::Held, is_held), walk(&state.links, &guarded, HowItStays::Held, exists)];
    let mut held: BTreeMap<usize, Vec<Stay>> = BTreeMap::new();
    for stay in stays.concat() {
        held.entry(stay.node).or_default().push(stay);
    }
    held
}

struct Settling<'a, 'b> {
    state: &'a mut PlanState<'b>,
    blocking_states: Vec<BlockingState>,
    held: BTreeMap<usize, Vec<Stay>>,
    /// For each blocked resource: the resource that caused it, if it was searched for.
    roots: HashMap<usize, usize>,
}

impl Settling<'_, '_> {
    /// Computes the node's blocking state again. A part that stays with its whole blocks all that it needs.
    fn update_blocking_state(&mut self, node: usize) {
        self.blocking_states[node] = match blocking_state(self.state, node, &self.blocking_states) {
            // A part must go on working. The rotation of a secret, for example, only has a `DependsOn` for its permission.
            BlockingState::Blocks if self.stays(node).any(|stay| stay.link.is_part()) => BlockingState::BlocksAll,
            other => other,
        };
    }

    /// The first resource that needs `node` and blocks its delete.
    fn blocker(&self, node: usize) -> Option<usize> {
        let blocks = |by: &usize| match self.blocking_states[*by] {
            BlockingState::BlocksAll => true,
            BlockingState::Blocks => !self.state.graph.is_only_depends_on(*by, node),
            BlockingState::Open | BlockingState::Free => false,
        };
        let direct = self.state.graph.needed_by(node).iter().copied().find(blocks);
        direct.or_else(|| self.surviving_holder(node)).or_else(|| self.stays(node).next().map(|stay| stay.survivor.node))
    }

    /// Returns data that was to be deleted first but is blocked, failed or skipped, and that needs `node` by a mark or by an
    /// answer of AWS. No property has to show that, and the data can be in another nested stack.
    fn surviving_holder(&self, node: usize) -> Option<usize> {
        let traces = &self.state.record.traces;
        if self.state.scope == Scope::Leftovers {
            return None;
        }
        for (holder, needed) in &traces.listed.holds {
            if needed.contains(self.state.id(node))
                && let Some(by) = self.state.graph.nodes().iter().position(|other| other.id == *holder)
                && matches!(self.state.status(by), Some(Status::Blocked | Status::Failed | Status::Skipped))
                && by != node
                && reaches(self.state.graph, by, node)
            {
                return Some(by);
            }
        }
        None
    }

    /// Returns the reasons for which the node stays in the state with a retained, guarded or skipped resource.
    fn stays(&self, node: usize) -> impl Iterator<Item = &Stay> {
        self.held.get(&node).into_iter().flatten()
    }

    /// A retained resource of `stack`, and its container or its network in another stack, which a later run could delete.
    fn retained_in_container(&self, stack: &str) -> Option<(usize, usize)> {
        let nodes = self.state.graph.nodes();
        let is_left = |row: &ResourceRecord| !matches!(row.status, Status::Deleted | Status::Retained);
        let mut others = self.state.rows().filter(|&(n, row)| is_left(row) && nodes[n].stack != stack);
        others.find_map(|(n, _)| {
            let holding = self.stays(n).filter(|stay| matches!(stay.link, Link::Container | Link::Network));
            let mut kept = holding.flat_map(|stay| [stay.survivor.node, self.state.links.named_for(stay.with, n)]);
            Some((kept.find(|&kept| nodes[kept].stack == stack)?, n))
        })
    }

    /// Settles `node` as blocked by `by`, with a message that also names the resource at the start of the chain.
    fn block(&mut self, node: usize, by: usize) {
        let root = self.root_of(by);
        self.roots.insert(node, root);
        let name = |n: usize| text::display(self.state.id(n));
        let reason = match self.blocking_states[by].blocks() {
            _ if self.stays(node).any(|stay| stay.link.is_part() && stay.survivor.node == by) => {
                format!("it belongs to {}, which stays", name(by))
            }
            true if root == by => format!("needed by {}", name(by)),
            true => format!("needed by {}, which waits for {}", name(by), name(root)),
            false if self.stays(node).all(|stay| stay.link != Link::Container) => format!("needed by {}, which stays", name(by)),
            false => format!("needed by {}, which stays and would be deleted with it", name(by)),
        };
        let reason = match self.state.row(root).and_then(|row| row.stay.existence) {
            Some(Existence::Unknown) => format!("{reason}; AWS did not say whether {} still exists", name(root)),
            _ => reason,
        };
        let code = if self.state.status(root) == Some(Status::Retained) { Code::HoldsRetained } else { Code::Blocked };
        self.state.waited_for(node, Some(root));
        self.state.settle(node, Status::Blocked, code, reason);
    }

    /// The resource that caused a chain of blocked resources: its delete failed, or it stays.
    fn root_of(&self, mut node: usize) -> usize {
        while self.state.status(node) == Some(Status::Blocked) {
            if let Some(&root) = self.roots.get(&node) {
                return root;
            }
            let Some(by) = self.blocker(node) else { break };
            node = by;
        }
        node
    }

    /// Settles a nested stack in the same way as its resources: as failed or skipped if one of them is, as blocked if another
    /// resource blocks them all, and otherwise as deleted, with its state. cdkd, too, removes it from the parent only after
    /// its resources.
    fn nested(&mut self, node: usize) {
        if self.state.graph.needed_by(node).iter().any(|&by| self.blocking_states[by] == BlockingState::Open) {
            return;
        }
        let nodes = self.state.graph.nodes();
        let child = nesting::nested_name(&nodes[node].stack, &nodes[node].row.logical_id);
        let by_id = self.state.graph.by_id();
        let within = &by_id[by_id.partition_point(|&n| *nodes[n].id < *child)..];
        let (mut failed, mut skipped, mut left) = (0, 0, None);
        for &n in within.iter().take_while(|&&n| nodes[n].id.starts_with(&child)) {
            // Resources of this nested stack and of stacks nested in it, but not of a stack with a longer name.
            if nesting::id_within(&nodes[n].id, &child).is_some() {
                failed += usize::from(self.state.status(n) == Some(Status::Failed));
                skipped += usize::from(self.state.status(n) == Some(Status::Skipped));
                if left.is_none() && failed + skipped > 0 {
                    left = Some(n);
                }
            }
        }
        self.state.waited_for(node, left);
        if failed > 0 {
            let reason = format!("{failed} of the nested stack's resources failed; see {child}");
            self.state.settle(node, Status::Failed, Code::ChildFailed, reason);
        } else if skipped > 0 {
            let reason = format!("nested stack skipped {skipped} resource(s); see {child}");
            self.state.settle(node, Status::Skipped, Code::ChildSkipped, reason);
        } else if let Some(by) = self.blocker(node) {
            self.block(node, by);
        } else if let Some((kept, container)) = self.retained_in_container(&child) {
            // Without this state, the next run would delete the container and the retained resource in it.
            let [kept, container] = [kept, container].map(|n| self.state.id(n));
            let reason = format!("its state stays, because {kept} is retained and needs {container}");
            self.state.settle(node, Status::Skipped, Code::HoldsRetained, reason);
        } else if !bound::holds(self.state, node) {
            if let Some(digests) = self.state.record.stacks.get_mut(&child) {
                digests.removed = true;
            }
            let last = self.state.last_before(node);
            self.state.waited_for(node, last);
            self.state.set(node, Status::Deleted);
            let ended_at = last.and_then(|last| Some(self.state.row(last)?.delete.ended_at));
            if let Some((row, ended_at)) = self.state.row_mut(node).zip(ended_at) {
                row.delete.ended_at = ended_at;
            }
        }
    }
}
