//! Reads what a run would delete, and refuses a teardown that is not allowed. The check does this before the run has the lock,
//! and the first plan does it again with the lock. A run with `onlyLeftovers` reads its list instead of states ([`only_leftovers`]).
//!
//! For example, `Shop` has a nested stack `Db`. The survey reads the states and journals of `Shop` and `Shop~Db`, and refuses
//! if one of them is protected. Otherwise it returns one graph of the resources of both, with what the neighbours and the marks
//! say about each.

mod after_repair;
pub(crate) mod first_deployment;
mod journals;
mod named_resources;
pub(crate) mod only_leftovers;
mod unlisted_stacks;

use std::collections::BTreeMap;

use ebb_core::base::text;
use ebb_core::cdkd::state::{Journal, RegionNote, is_read_only, size};
use ebb_core::record::leftovers::Lives;
use ebb_core::record::mark::Gone;
use ebb_core::record::{Exports, Remains};
use ebb_core::stays::leftovers::Choice;
use ebb_core::stays::neighbours::Need;
use ebb_core::stays::self_protection::SelfProtection;
use ebb_core::teardown::plan::disposition;
use ebb_core::{Fate, Graph, Guardrails, Node, Refusal, Result, Row, Run, RunError, RunResult, StackKey, StateDoc, root_of};
use ebb_store::kept_file::check_kept;
use ebb_store::retained;
use ebb_store::state_file::tree::is_invalid_state;
use ebb_store::state_file::{self, StateFile, tree as whole_tree};
use ebb_store::unfinished::Unfinished;

use self::first_deployment::FirstDeployment;
use self::journals::{Journals, left_on_purpose};
use crate::neighbours::{Inside, NeighbourFindings, Neighbourhood};

/// How many levels deep stacks may be nested. More than two are rare.
const MAX_DEPTH: usize = 5;

/// Nested stacks whose state cannot be used. Their deletes fail, and their resources stay.
pub(crate) type Broken = Vec<(String, RunError)>;

/// A stack that may be torn down, with its nested stacks.
#[derive(Debug)]
pub(crate) struct Survey {
    pub(crate) files: BTreeMap<String, StateFile>,
    pub(crate) graph: Graph,
    pub(crate) broken: Broken,
    /// The orphans as `stack/LogicalId`.
    pub(crate) orphans: Vec<String>,
    /// The values that other stacks may use.
    pub(crate) exports: Exports,
    pub(crate) found: NeighbourFindings,
    pub(crate) inside: Inside,
    /// The nested stacks that have a state which is neither in `files` nor `inside`, because Ebb cannot read it.
    pub(crate) unreadable: Vec<String>,
    /// The rollback journals, by stack.
    pub(crate) journals: BTreeMap<String, Journal>,
    /// What the marks of earlier teardowns say.
    pub(crate) marks: retained::Spared,
    pub(crate) remains: Remains,
    /// What the stacks record and the run leaves alone.
    pub(crate) warnings: Vec<String>,
    /// For a run with `onlyLeftovers`, which has no files.
    pub(crate) choice: Option<Choice>,
    pub(crate) lives: Lives,
}

impl Survey {
    /// Of resources that no state records.
    pub(crate) fn of(graph: Graph) -> Survey {
        Survey {
            files: BTreeMap::new(),
            graph,
            broken: Broken::new(),
            orphans: Vec::new(),
            exports: Exports::default(),
            found: NeighbourFindings::default(),
            inside: Inside::new(),
            unreadable: Vec::new(),
            journals: BTreeMap::new(),
            marks: retained::Spared::default(),
            remains: Remains::default(),
            warnings: Vec::new(),
            choice: None,
            lives: Lives::default(),
        }
    }
}

/// Reads and checks a run's stacks. `None` if there is no state. `region_given` says whether the request contains the region: it
/// must if the state contains none. The marks count as if they did not list what is `gone`.
pub(crate) async fn survey_without(
    at: Neighbourhood<'_>,
    guardrails: &Guardrails,
    region_given: bool,
    gone: &Gone,
) -> Result<Option<Survey>> {
    if at.run.options.only_leftovers.is_some() {
        return Box::pin(only_leftovers::survey(at, guardrails, gone)).await;
    }
    // Both at the same time: the list of the neighbours does not depend on the stack.
    let (survey, states) = tokio::join!(tree_without(at, guardrails, region_given, gone), at.states());
    let Some(mut survey) = survey? else { return Ok(None) };
    survey.found = at.judge(states?, survey.graph.nodes(), &survey.exports, &survey.inside).await?;
    let occupied = survey.marks.occupied.iter().map(|(id, why)| (id, Need::Hold(why.clone())));
    for (id, need) in occupied.chain(survey.marks.needed.iter().map(|(id, why)| (id, Need::Retain(why.clone())))) {
        survey.found.verdict.needed.entry(id.clone()).or_insert(need);
    }
    Ok(Some(survey))
}

/// Like [`survey_without`], but without the neighbours, which a sweep has already read.
pub(crate) async fn tree(at: Neighbourhood<'_>, guardrails: &Guardrails, region_given: bool) -> Result<Option<Survey>> {
    tree_without(at, guardrails, region_given, &Gone::default()).await
}

async fn tree_without(at: Neighbourhood<'_>, guardrails: &Guardrails, region_given: bool, gone: &Gone) -> Result<Option<Survey>> {
    let Neighbourhood { bucket, clock, run, .. } = at;
    let key = run.key();
    let (root, kept, unfinished, listed, marks) = tokio::join!(
        state_file::read_accepting(bucket, &key, guardrails.schemas),
        check_kept(bucket, clock, &key),
        Unfinished::read(bucket, &key),
        whole_tree::keys(bucket, run),
        retained::Listed::read(bucket)
    );
    let Some(root) = root? else { return Ok(None) };
    kept?;
    let last_modified = root.doc.last_modified();
    // A member of a cycle can need a second teardown with the same request, and its first one has written the state.
    let may_be_second = run.plan.is_some() && !run.goes_with.is_empty() && root.before_teardown.is_some();
    if !may_be_second {
        run.refuse_fresh(last_modified)?;
    }
    if root.doc.check_region(&run.region)? == RegionNote::Regionless {
        check_location(&root.doc, run, region_given)?;
    }
    if let Err(refusal) = root.doc.refuse_nested(run.options.allow_nested_child) {
        return Err(Box::pin(of_nested_stack(at, refusal)).await);
    }
    let mut journals = Journals::default();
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
    guardrails.check_tree(&key.stack_ref(), &states, run.options.remove_protection)?;
    guardrails.check_options(&run.stack, &run.options)?;
    let (broken, spared) = (broken?, spared?);
    // The stacks around a nested one are neighbours.
    let nested_prefix = format!("{}~", run.stack);
    others.retain(|key| key.stack.starts_with(&nested_prefix));
    inside.retain(|stack, _| stack.starts_with(&nested_prefix));
    let unreadable = others.iter().map(|key| key.stack.clone()).filter(|stack| !inside.contains_key(stack)).collect();

    let mut nodes = Node::all(files.iter().map(|(stack, file)| (stack.as_str(), &file.doc)));
    refuse_own(&nodes, run, guardrails, files.get(&run.stack).and_then(|file| file.kms_key.as_deref()))?;
    let marks = marks?;
    let unwritten = Box::pin(after_repair::find(at, &marks)).await?;
    let marks = marks.with_unwritten(unwritten);
    let chosen_elsewhere = Box::pin(marks.chosen_elsewhere(bucket, run, &nodes)).await?;
    let (mut marks, ()) = tokio::try_join!(marks.spared(bucket, run, &nodes, gone), named_resources::check(bucket, run, &nodes))?;
    disposition::decide_with_requests(&mut nodes, run, &marks.released, &marks.requested);
    disposition::spare_contents(&mut nodes, run, &marks.chosen);
    disposition::spare_contents_elsewhere(&mut nodes, &chosen_elsewhere);
    marks.needed = spared.into_iter().chain(marks.needed).collect();
    // The resources and the state of a retained nested stack stay.
    let staying: Vec<Node> = nodes.iter().filter(|node| node.row.is_nested_stack() && node.fate.is_retained()).cloned().collect();
    let is_torn_down = |stack: &str| !staying.iter().any(|row| row.encloses(stack));
    nodes.retain(|node| is_torn_down(&node.stack));
    let (mut files, retained): (BTreeMap<_, _>, BTreeMap<_, _>) = files.into_iter().partition(|(stack, _)| is_torn_down(stack));
    inside.extend(retained.into_iter().map(|(stack, file)| (stack, file.doc)));
    let is_broken = |node: &&Node| broken.iter().any(|(id, _)| *id == node.id);
    let is_unread = |stack: &str| !is_torn_down(stack) || nodes.iter().filter(is_broken).any(|row| row.encloses(stack));
    others.retain(|key| !is_unread(&key.stack));
    let strays = unlisted_stacks::read(at, others).await?;
    let warnings = strays.warnings().chain(journals.warnings(&files)).collect();
    let remains = Remains {
        journals: journals.with_creates(&files),
        empty_stacks: strays.empty.keys().cloned().collect(),
        stray_stacks: strays.staying.into_keys().collect(),
        ..Remains::default()
    };
    files.extend(strays.empty);
    inside.retain(|stack, _| !files.contains_key(stack));
    let orphans = files
        .iter()
        .flat_map(|(stack, file)| file.doc.orphans.iter().map(move |id| format!("{stack}/{}", text::display(id))))
        .collect();
    let graph = Graph::build(nodes)?;
    let exports = Exports::of(files.iter().map(|(stack, file)| (stack.as_str(), &file.doc)), &run.region);
    Ok(Some(Survey {
        files,
        graph,
        broken,
        orphans,
        exports,
        found: NeighbourFindings::default(),
        inside,
        unreadable,
        journals: journals.by_stack,
        marks,
        remains,
        warnings,
        choice: None,
        lives: Lives::default(),
    }))
}

/// A trimmed state remembers its deployment, and every write of cdkd removes that.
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
    let plan = object.and_then(|object| ebb_core::RunRecord::parse(&object.body).ok());
    Ok(newest > plan.and_then(|plan| plan.deployment).map(|deployment| deployment.at))
}

/// The `refusal` advises the teardown of the parent. That deletes a nested stack only if the parent still lists it.
async fn of_nested_stack(at: Neighbourhood<'_>, refusal: RunError) -> RunError {
    let Some((parent, logical_id)) = at.run.stack.rsplit_once('~') else { return refusal };
    let why = match state_file::read_only(at.bucket, &at.run.key().sibling(parent)).await {
        Ok(None) => "which is gone",
        Ok(Some(state)) if !state.contains(logical_id) => "which does not list it",
        Ok(Some(_)) | Err(_) => return refusal,
    };
    let message =
        format!("NESTED_STACK_CHILD_DIRECT_DESTROY: this is a nested stack of {parent}, {why}; it needs a teardown of its own");
    RunError { message, refusal: Some(Refusal::NoParent), ..refusal }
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
    let trusting = ebb_core::base::refusal::Choice::new("If you have checked that they are there", "trustRegion", true);
    Err(ebb_core::Refusal::RegionNotProved.because(message).or_choose(trusting))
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
                recorded.is_deleted() || recorded.is_retained_by_request() || Fate::of(run, stack, row).is_deleted()
            };
            let children = children.filter(|row| row.is_nested_stack() && is_checked(row));
            rows.extend(children.map(|row| (stack.clone(), row.logical_id)));
        }
        if rows.is_empty() {
            break;
        }
        if depth == MAX_DEPTH {
            let message = format!("stacks are nested more than {MAX_DEPTH} levels deep under {}", text::display(&run.stack));
            return Err(RunResult::MalformedState.because(message));
        }
        level.clear();
        for (parent, logical_id) in rows {
            let child = format!("{parent}~{logical_id}");
            let key = run.key().sibling(&child);
            let file = state_file::read_accepting(bucket, &key, at.guardrails.schemas);
            let (file, unfinished) = tokio::join!(file, Unfinished::read(bucket, &key));
            // The run has no lock of a nested stack with only a journal, so that is a stray.
            let Some(file) = file.map(|file| file.filter(|file| !file.is_of_journal())).transpose() else { continue };
            match file.and_then(|file| file.doc.check_region(&run.region).map(|_| file)) {
                Ok(file) => {
                    files.insert(child.clone(), journals.add(&unfinished?, file)?);
                    // No further state is read. Counting the values takes time, so that is done once at the end.
                    if files.values().map(|file| file.body.len()).sum::<usize>() > size::MAX_BYTES {
                        check_size(files)?;
                    }
                    level.push(child);
                }
                // The stack is in order, and a newer Ebb or cdkd can delete all of it.
                Err(run_error) if is_read_only(&run_error) => {
                    return Err(ebb_core::Refusal::ReadOnlyState.because(format!(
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

/// Each state has passed this check alone.
fn check_size(files: &BTreeMap<String, StateFile>) -> Result<()> {
    if files.len() > 1 { size::check_together(&Vec::from_iter(files.values().map(|file| &*file.body))) } else { Ok(()) }
}

fn refuse_own(nodes: &[Node], run: &Run, guardrails: &Guardrails, state_key: Option<&str>) -> Result<()> {
    let role = run.target.as_ref().map(|target| target.role_arn.as_str());
    let own = SelfProtection { state_key, ..guardrails.self_protection(&run.bucket, role) };
    let Some((id, why)) = nodes.iter().find_map(|node| Some((&node.id, own.reason(&node.row)?))) else { return Ok(()) };
    Err(Refusal::OwnResource.because(format!("Ebb never deletes what it needs to run, such as {id}: {why}")))
}
