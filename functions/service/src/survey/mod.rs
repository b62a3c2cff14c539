//! Reads what a run would delete, and refuses a teardown that is not allowed. The check does this before the run has the lock,
//! and the first plan does it again with the lock. A run with `onlyLeftovers` reads its list instead of states ([`only_leftovers`]).
//!
//! For example, `Shop` has a nested stack `Db`. The survey reads the states and journals of `Shop` and `Shop~Db`, and refuses
//! if one of them is protected. Otherwise it returns one graph of the resources of both, with what the neighbours and the marks
//! say about each.

mod after_repair;
pub(crate) mod detached;
pub(crate) mod first_deployment;
mod journals;
mod named_resources;
pub(crate) mod only_leftovers;
mod overridden;
pub(crate) mod run_scope;
mod states;
mod unlisted_stacks;

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::guardrails::self_protection::SelfProtection;
use ebb_engine::leftovers::Lives;
use ebb_engine::marks::holder::Gone;
use ebb_engine::retention::causes::disposition;
use ebb_engine::retention::chosen::ChosenLeftovers;
use ebb_engine::stored::record::{Exports, Remains};
use ebb_engine::{Graph, Guardrails, Node};
use ebb_model::cdkd::state::Journal;
use ebb_model::{Refusal, Result, Run, RunError, Scope, text};
use ebb_store::cdkd::prefixes::AllStates;
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::cdkd::state_file::StateFile;
use ebb_store::marks::retained;

use self::states::States;
use crate::marks::retainers;
use crate::neighbours::{Inside, NeighbourFindings, Neighbourhood};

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
    /// The resources that would stay for a choice, if the request did not confirm them.
    pub(crate) overridden: BTreeSet<String>,
    pub(crate) remains: Remains,
    /// What the stacks record and the run leaves alone.
    pub(crate) warnings: Vec<String>,
    /// For a run with `onlyLeftovers`, which has no files.
    pub(crate) choice: Option<ChosenLeftovers>,
    pub(crate) lives: Lives,
    /// The runs among which a push could still stop the teardown.
    pub(crate) runs: RunFiles,
}

impl Survey {
    /// Returns a survey that has only this graph, for resources that no state records.
    pub(crate) fn from_graph(graph: Graph) -> Survey {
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
            overridden: BTreeSet::new(),
            remains: Remains::default(),
            warnings: Vec::new(),
            choice: None,
            lives: Lives::default(),
            runs: RunFiles::default(),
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
    let Some(mut survey) = Box::pin(for_refusals(at, guardrails, region_given, gone)).await? else { return Ok(None) };
    if at.run.scope() == Scope::Stack {
        Box::pin(retainers::add(at, survey.graph.nodes(), &mut survey.found.verdict)).await?;
        survey.found.verdict.add_marked(&survey.marks);
    }
    Ok(Some(survey))
}

/// Like [`survey_without`], but it does not read which data other stacks have retained, because that refuses nothing. No plan can
/// be made from its survey.
pub(crate) async fn for_refusals(
    at: Neighbourhood<'_>,
    guardrails: &Guardrails,
    region_given: bool,
    gone: &Gone,
) -> Result<Option<Survey>> {
    if at.run.scope() == Scope::Leftovers {
        return Box::pin(only_leftovers::survey(at, guardrails, gone)).await;
    }
    // Both at the same time: the list of the neighbours does not depend on the stack.
    let (survey, states) = tokio::join!(tree_without(at, guardrails, region_given, gone), at.states());
    let Some(mut survey) = survey? else { return Ok(None) };
    let states = states?;
    survey.runs = runs_that_count(at.run, &states);
    survey.found = at.judge(&states, survey.graph.nodes(), &survey.exports, &survey.inside).await?;
    Ok(Some(survey))
}

/// For the first teardown of a stack in a sweep: the runs of that stack, and of the others that still have a state.
fn runs_that_count(run: &Run, all: &AllStates) -> RunFiles {
    if run.dry_run || !run.is_first_in_sweep() {
        return RunFiles::default();
    }
    let living: BTreeSet<&str> = all.states.iter().map(|(_, state)| state.listed.stack.as_str()).collect();
    let mut runs = RunFiles::among(&all.events, &run.prefix);
    runs.retain(|stack_run| stack_run.stack == run.stack || living.contains(stack_run.stack.as_str()));
    runs
}

/// Like [`survey_without`], but without the neighbours, which a sweep has already read.
pub(crate) async fn tree(at: Neighbourhood<'_>, guardrails: &Guardrails, region_given: bool) -> Result<Option<Survey>> {
    tree_without(at, guardrails, region_given, &Gone::default()).await
}

/// Reads and checks the run's states and marks, but not its neighbours, or returns `None` if there is no state. The marks count
/// as if they did not list what is `gone`.
async fn tree_without(at: Neighbourhood<'_>, guardrails: &Guardrails, region_given: bool, gone: &Gone) -> Result<Option<Survey>> {
    let (states, marks) = tokio::join!(States::read(at, guardrails, region_given), retained::ListedMarks::read(at.bucket));
    let Some(mut states) = states? else { return Ok(None) };
    let mut nodes = Node::all(states.files.iter().map(|(stack, file)| (stack.as_str(), &file.doc)));
    refuse_own(&nodes, at.run, guardrails, states.files.get(&at.run.stack).and_then(|file| file.kms_key.as_deref()))?;
    named_resources::check(at.bucket, at.run, &nodes).await?;
    let mut marks = give_fates(at, &states.files, &mut nodes, marks?, gone).await?;
    let overridden = Box::pin(overridden::find(at, &states.files, &mut nodes, gone)).await?;
    marks.left_on_purpose = std::mem::take(&mut states.left_on_purpose);
    states.leave_retained_stacks(&mut nodes);
    Ok(Some(Survey { marks, overridden, ..survey_states(at, states, nodes).await? }))
}

/// Reads the marks of the `nodes` of these `files`, and gives each its fate.
async fn give_fates(
    at: Neighbourhood<'_>,
    files: &BTreeMap<String, StateFile>,
    nodes: &mut [Node],
    marks: retained::ListedMarks,
    gone: &Gone,
) -> Result<retained::Spared> {
    let Neighbourhood { bucket, run, .. } = at;
    let mut unwritten = Box::pin(after_repair::find(at, &marks)).await?;
    for (path, entries) in Box::pin(detached::earlier_marks(at, files, nodes, &marks)).await? {
        unwritten.entry(path).or_default().extend(entries);
    }
    let marks = marks.with_unwritten(unwritten);
    let chosen_elsewhere = Box::pin(marks.chosen_elsewhere(bucket, run, nodes)).await?;
    let marks = marks.spared(bucket, run, nodes, gone).await?;
    disposition::decide(nodes, run, &marks, &chosen_elsewhere);
    Ok(marks)
}

/// Adds the nested stacks that no parent lists, and builds the graph.
async fn survey_states(at: Neighbourhood<'_>, states: States, nodes: Vec<Node>) -> Result<Survey> {
    let States { mut files, mut inside, others, unreadable, broken, journals, .. } = states;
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
    let exports = Exports::from_states(files.iter().map(|(stack, file)| (stack.as_str(), &file.doc)), &at.run.region);
    let journals = journals.by_stack;
    Ok(Survey { files, broken, orphans, exports, inside, unreadable, journals, remains, warnings, ..Survey::from_graph(graph) })
}

/// Refuses the run if one of the `nodes` is something that Ebb needs to run, such as the state bucket or its `state_key`.
fn refuse_own(nodes: &[Node], run: &Run, guardrails: &Guardrails, state_key: Option<&str>) -> Result<()> {
    let role = run.target.as_ref().map(|target| target.role_arn.as_str());
    let own = SelfProtection { state_key, ..guardrails.self_protection(&run.bucket, role) };
    let Some((id, why)) = nodes.iter().find_map(|node| Some((&node.id, own.reason(&node.row)?))) else { return Ok(()) };
    Err(Refusal::OwnResource.because(format!("Ebb never deletes what it needs to run, such as {id}: {why}")))
}
