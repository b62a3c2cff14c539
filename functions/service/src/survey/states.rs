//! Reads the states of a stack and its nested stacks, and refuses a stack that Ebb may not or cannot tear down.

use std::collections::BTreeMap;

use ebb_engine::graph::Reasons;
use ebb_engine::{Fate, Guardrails, Node, migrate};
use ebb_model::cdkd::state::{NESTED_CHILD_CODE, RegionNote, is_read_only, size};
use ebb_model::id::nesting;
use ebb_model::{Refusal, RequestOption, Result, Row, Run, RunError, RunResult, StackKey, StateDoc, root_of, text};
use ebb_store::cdkd::state_file;
use ebb_store::cdkd::state_file::tree::is_invalid_state;
use ebb_store::cdkd::state_file::{StateFile, tree as whole_tree};
use ebb_store::cdkd::unfinished::Unfinished;
use ebb_store::keeps::check_kept;

use super::first_deployment::FirstDeployment;
use super::journals::{Journals, left_on_purpose};
use super::{Broken, detached};
use crate::neighbours::{Inside, Neighbourhood};

/// How many levels deep stacks may be nested. More than two are rare.
const MAX_DEPTH: usize = 5;

pub(super) struct States {
    /// Those that the run deletes, by stack.
    pub(super) files: BTreeMap<String, StateFile>,
    /// The nested stacks that are not among `files`.
    pub(super) others: Vec<StackKey>,
    pub(super) inside: Inside,
    /// Those of the `others` that Ebb cannot read.
    pub(super) unreadable: Vec<String>,
    pub(super) broken: Broken,
    pub(super) journals: Journals,
    pub(super) left_on_purpose: Reasons,
}

impl States {
    /// Reads the states of the run's stack and its nested stacks, and applies the keeps and guardrails. Returns `None` if the
    /// stack has no state.
    pub(super) async fn read(at: Neighbourhood<'_>, guardrails: &Guardrails, region_given: bool) -> Result<Option<States>> {
        let Neighbourhood { bucket, run, .. } = at;
        let mut journals = Journals::default();
        let (root, listed) = tokio::join!(read_root(at, guardrails, region_given, &mut journals), whole_tree::keys(bucket, run));
        let Some(root) = root? else { return Ok(None) };
        let last_modified = root.doc.last_modified();
        let earlier = detached::earlier_key(run, &root.doc);
        let may_be_second = may_be_second_teardown(run, &root);
        let spared = Box::pin(left_on_purpose(at, &root)).await;
        let mut files = BTreeMap::from([(run.stack.clone(), root)]);
        let broken = nested(at, &mut files, &mut journals).await;
        if may_be_second && is_deployed_since_plan(at, &files).await? {
            run.refuse_fresh(last_modified)?;
        }
        // A protected stack says so first: the advice for any other problem could lead a person to delete it.
        let mut others: Vec<StackKey> = listed?.into_iter().filter(|key| !files.contains_key(&key.stack)).collect();
        let mut inside = if broken.is_ok() { whole_tree::read(bucket, &others).await? } else { Inside::new() };
        let states = files.iter().map(|(stack, file)| (stack, &file.doc)).chain(&inside);
        let states = Vec::from_iter(states.map(|(stack, state)| (stack.as_str(), state)));
        guardrails.check_tree(&run.key().stack_ref(), &states, run.options.remove_protection)?;
        guardrails.check_options(&run.stack, &run.options)?;
        if let Some(earlier) = earlier {
            Box::pin(detached::check(at, guardrails, &earlier)).await?;
        }
        // The stacks around a nested one are neighbours.
        others.retain(|key| nesting::is_nested_in(&key.stack, &run.stack));
        inside.retain(|stack, _| nesting::is_nested_in(stack, &run.stack));
        let unreadable = others.iter().map(|key| key.stack.clone()).filter(|stack| !inside.contains_key(stack)).collect();
        Ok(Some(States { files, others, inside, unreadable, broken: broken?, journals, left_on_purpose: spared? }))
    }

    /// Removes the resources of retained nested stacks from `nodes`, and moves their states from `files` to `inside`. The
    /// resources and the state of a retained nested stack stay. Afterwards `others` has only the stacks that no parent lists.
    pub(super) fn leave_retained_stacks(&mut self, nodes: &mut Vec<Node>) {
        let staying: Vec<Node> =
            nodes.iter().filter(|node| node.row.is_nested_stack() && node.fate.is_retained()).cloned().collect();
        let is_torn_down = |stack: &str| !staying.iter().any(|row| row.encloses(stack));
        nodes.retain(|node| is_torn_down(&node.stack));
        for (stack, file) in self.files.extract_if(.., |stack, _| !is_torn_down(stack)) {
            self.inside.insert(stack, file.doc);
        }
        let broken: Vec<&Node> = nodes.iter().filter(|node| self.broken.iter().any(|(id, _)| *id == node.id)).collect();
        self.others.retain(|key| is_torn_down(&key.stack) && !broken.iter().any(|row| row.encloses(&key.stack)));
    }
}

/// Reads the state of the stack that the request names, with the resources of its journal, or returns `None` if it has none.
/// Refuses, among others, a stack that is kept, newly deployed, in another region, or nested without permission.
async fn read_root(
    at: Neighbourhood<'_>,
    guardrails: &Guardrails,
    region_given: bool,
    journals: &mut Journals,
) -> Result<Option<StateFile>> {
    let Neighbourhood { bucket, clock, run, .. } = at;
    let key = run.key();
    let (root, kept, unfinished) = tokio::join!(
        state_file::read_accepting(bucket, &key, guardrails.schemas),
        check_kept(bucket, clock, &key),
        Unfinished::read(bucket, &key)
    );
    let Some(root) = root? else { return Ok(None) };
    kept?;
    if !may_be_second_teardown(run, &root) {
        run.refuse_fresh(root.doc.last_modified())?;
    }
    if root.doc.check_region(&run.region)? == RegionNote::Regionless {
        check_location(&root.doc, run, region_given)?;
    }
    if let Err(refusal) = root.doc.refuse_nested(run.options.allow_nested_child) {
        return Err(Box::pin(refusal_for_nested_stack(at, refusal)).await);
    }
    let root = journals.add(&unfinished?, root)?;
    if root.is_of_journal()
        && root.doc.is_empty()
        && let Some(running) = FirstDeployment::read(bucket, clock, &key).await?
    {
        return Err(running.refusal(run));
    }
    // An outermost stack that cannot be read may be protected, and has no parent whose request could retain it.
    let outermost = key.sibling(root_of(&key.stack));
    if outermost != key {
        state_file::read_accepting(bucket, &outermost, guardrails.schemas).await?;
    }
    Ok(Some(root))
}

/// Says whether the run is bound to a plan, has `goesWith`, and finds a state that a teardown has trimmed. A member of a cycle
/// can need a second teardown with the same request, and its first one has written the state.
fn may_be_second_teardown(run: &Run, root: &StateFile) -> bool {
    run.plan.is_some() && !run.goes_with.is_empty() && root.before_teardown.is_some()
}

/// Says whether one of the states was deployed later than the request expects, and later than its plan has noted. A trimmed state
/// remembers its deployment, and every write of cdkd removes that.
async fn is_deployed_since_plan(at: Neighbourhood<'_>, files: &BTreeMap<String, StateFile>) -> Result<bool> {
    let mut newest = None;
    for file in files.values() {
        let remembered = file.before_teardown.as_ref().map(|deployment| deployment.at);
        newest = newest.max(remembered.or(file.doc.last_modified()));
    }
    if newest <= at.run.expected_last_modified {
        return Ok(false);
    }
    // That time is the outermost state's. After a cancelled deployment a nested state is newer, which only the plan has noted.
    let Some(id) = &at.run.plan else { return Ok(true) };
    let object = at.bucket.get(&at.run.key().run_record(id)).await?;
    let plan = object.and_then(|object| migrate::run_record(&object.body).ok());
    Ok(newest > plan.and_then(|plan| plan.deployment).map(|deployment| deployment.at))
}

/// Returns the `refusal`, or one that advises a teardown of its own if the parent is gone or does not list the nested stack. The
/// `refusal` advises the teardown of the parent. That deletes a nested stack only if the parent still lists it.
async fn refusal_for_nested_stack(at: Neighbourhood<'_>, refusal: RunError) -> RunError {
    let Some((parent, logical_id)) = nesting::split_nested(&at.run.stack) else { return refusal };
    let why = match state_file::read_only(at.bucket, &at.run.key().sibling(parent)).await {
        Ok(None) => "which is gone",
        Ok(Some(state)) if !state.contains(logical_id) => "which does not list it",
        Ok(Some(_)) | Err(_) => return refusal,
    };
    let cause = format!("this is a nested stack of {parent}, {why}; it needs a teardown of its own");
    RunError { choices: refusal.choices, ..Refusal::NoParent.because(cause).led_by(NESTED_CHILD_CODE) }
}

/// Refuses a state without a region, unless the ARN or URL of one of its resources has the run's account and region,
/// or the request sets `trustRegion`. In the wrong region Ebb would find no resource, and would remove all of them from the
/// state although they exist.
fn check_location(state: &StateDoc, run: &Run, region_given: bool) -> Result<()> {
    let refuse = |message: &str| Err(RunResult::InvalidRequest.because(message));
    if !region_given {
        return refuse("the state contains no region: set `region` to the region of the stack's resources");
    }
    let names_location = |row: Row| row.own_locations().any(|location| location.is(&run.account, &run.region));
    if state.resource_count() == 0 || run.options.trust_region || state.rows().any(names_location) {
        return Ok(());
    }
    let message = format!(
        "the state contains no region, and no ID of its resources shows that they are in {} of account {}",
        text::display(&run.region),
        run.account
    );
    let trusting = ebb_model::cause::refusal::Choice::new(
        "If you have checked that they are there",
        RequestOption::TrustRegion.field(),
        true,
    );
    Err(ebb_model::Refusal::RegionNotProved.because(message).or_choose(trusting))
}

/// Reads the states of the nested stacks, level by level. A nested stack without state is already deleted. If its state cannot be
/// used, its delete fails.
async fn nested(at: Neighbourhood<'_>, files: &mut BTreeMap<String, StateFile>, journals: &mut Journals) -> Result<Broken> {
    let (bucket, run, mut broken) = (at.bucket, at.run, Vec::new());
    let mut level = vec![run.stack.clone()];
    for depth in 0.. {
        let mut rows = Vec::new();
        for stack in &level {
            let children = files.get(stack).into_iter().flat_map(|file| file.doc.rows());
            // A request can name the resources of a stack that only a request retains.
            let is_checked = |row: &Row| {
                let recorded = Fate::recorded(row);
                recorded.is_deleted() || recorded.is_retained_by_request() || Fate::from_record(run, stack, row).is_deleted()
            };
            let children = children.filter(|row| row.is_nested_stack() && is_checked(row));
            rows.extend(children.map(|row| (stack.clone(), Fate::from_record(run, stack, &row).is_retained(), row.logical_id)));
        }
        if rows.is_empty() {
            break;
        }
        if depth == MAX_DEPTH {
            let message = format!("stacks are nested more than {MAX_DEPTH} levels deep under {}", text::display(&run.stack));
            return Err(RunResult::MalformedState.because(message));
        }
        level.clear();
        for (parent, is_retained, logical_id) in rows {
            let child = nesting::nested_name(&parent, &logical_id);
            let key = run.key().sibling(&child);
            let file = state_file::read_accepting(bucket, &key, at.guardrails.schemas);
            let (file, unfinished) = tokio::join!(file, Unfinished::read(bucket, &key));
            // The run has no lock of a nested stack with only a journal, so that is a stray.
            let Some(file) = file.map(|file| file.filter(|file| !file.is_of_journal())).transpose() else { continue };
            match file.and_then(|file| file.doc.check_region(&run.region).map(|_| file)) {
                // An earlier teardown has begun to move it, and this one finishes that.
                Ok(file) if is_retained && file.doc.is_being_detached() => {}
                Ok(file) => {
                    files.insert(child.clone(), journals.add(&unfinished?, file)?);
                    // No further state is read. Counting the values takes time, so that is done once at the end.
                    if files.values().map(|file| file.body.len()).sum::<usize>() > size::max_bytes() {
                        check_size(files)?;
                    }
                    level.push(child);
                }
                // The stack is in order, and a newer Ebb or cdkd can delete all of it.
                Err(run_error) if is_read_only(&run_error) => {
                    return Err(ebb_model::Refusal::ReadOnlyState.because(format!(
                        "{}: {}",
                        text::brief(&child, 255),
                        run_error.message
                    )));
                }
                Err(run_error) if is_invalid_state(run_error.run_result) => {
                    broken.push((format!("{parent}/{logical_id}"), run_error))
                }
                Err(run_error) => return Err(run_error),
            }
        }
    }
    check_size(files).map(|()| broken)
}

/// Fails if the states are too large together. Each state has passed this check alone.
fn check_size(files: &BTreeMap<String, StateFile>) -> Result<()> {
    if files.len() > 1 { size::check_together(&Vec::from_iter(files.values().map(|file| &*file.body))) } else { Ok(()) }
}
