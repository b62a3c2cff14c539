//! What a teardown with `onlyLeftovers` does in place of reading its stack: it makes its resources from the list of leftovers
//! and their saved rows.
//! [`ChosenLeftovers`] decides. All later steps are those of any teardown.

mod endings;

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::guardrails::self_protection::SelfProtection;
use ebb_engine::leftovers::Lives;
use ebb_engine::leftovers::graph::graph;
use ebb_engine::marks::holder::{Gone, outlasts_other_stacks};
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::neighbours::all_lists::AllLists;
use ebb_engine::neighbours::{Need, NeighbourVerdict};
use ebb_engine::retention::causes::Evidence;
use ebb_engine::retention::causes::retained_elsewhere::Retainers;
use ebb_engine::retention::chosen::ChosenLeftovers;
use ebb_engine::retention::finding::{Finding, Rank};
use ebb_engine::stored::list::{Entry, Kind, List};
use ebb_engine::stored::mark::Holder;
use ebb_engine::waves::LeftoverFate;
use ebb_engine::{Graph, Guardrails, Node, RunRecord, waves};
use ebb_model::cdkd::keys::needed_key;
use ebb_model::id::nesting;
use ebb_model::{Code, Instant, RequestOption, ResourceId, Result, Run, RunResult, StackKey, text};
use ebb_store::cdkd::prefixes::AllStates;
use ebb_store::leftovers::{adoptable, saved_rows};
use ebb_store::marks::retained;
use ebb_store::{leftovers, marks, try_at_once};

use crate::marks::{ended_uses, retainers};
use crate::neighbours::{Inside, Neighbourhood};
use crate::survey::{Survey, after_repair};

/// What the bucket has in addition to the list. A sweep reads it once for all its lists.
pub(crate) struct Around {
    pub(crate) states: AllStates,
    lists: AllLists,
    marks: retained::ListedMarks,
}

impl Around {
    /// Reads the states, the lists of leftovers and the names of the marks of the whole bucket.
    pub(crate) async fn read(at: Neighbourhood<'_>) -> Result<Around> {
        // A teardown writes its marks and its list before it deletes its state, so this order misses nothing.
        let states = at.states().await?;
        let lists = at.lists().await?;
        // The marks of an adopted entry are written before it leaves its list.
        let marks = retained::ListedMarks::read(at.bucket).await?;
        Ok(Around { states, lists, marks })
    }

    /// Reads the states and the names of the marks, but no lists. It is for advice, which has to cost the same among any number
    /// of lists. The run itself reads them.
    pub(crate) async fn without_lists(at: Neighbourhood<'_>) -> Result<Around> {
        let (states, marks) = tokio::join!(at.states(), retained::ListedMarks::read(at.bucket));
        Ok(Around { states: states?, lists: AllLists::default(), marks: marks? })
    }
}

/// Reads and checks the leftovers of the run's stack, or returns `None` if a run would have nothing to do with any entry of the
/// list.
pub(crate) async fn survey(at: Neighbourhood<'_>, guardrails: &Guardrails, gone: &Gone) -> Result<Option<Survey>> {
    let Neighbourhood { bucket, clock, run, .. } = at;
    let key = run.key();
    guardrails.check_run(run, &run.stack)?;
    guardrails.check_options(&run.stack, &run.options)?;
    let (list, state_key, around) =
        tokio::join!(leftovers::read(bucket, &key), leftovers::check_stack(bucket, clock, run, guardrails), Around::read(at));
    let list = list.map_err(leftovers::unusable)?;
    // A plan shows the IDs with which `confirmResources` lifts a dismissal, and a sweep asks whether dismissed entries still exist.
    // A bound run does what its plan has shown.
    let takes_dismissed = run.dry_run || run.plan.is_some() || !run.confirm_resources.is_empty() || run.is_in_sweep();
    let is_open = |entry: &Entry| entry.kind != Kind::PendingDeletion && (takes_dismissed || !entry.dismissed);
    // Only a run writes the mark with which an older dismissal counts against `deleteRetained`.
    if !list.entries.iter().any(|entry| is_open(entry) || entry.lacks_dismissal_mark()) {
        return Ok(None);
    }
    let (state_key, around) = (state_key?, around?);
    let mut survey = survey_of(at, &list, &around, state_key.as_deref(), gone).await?;
    if let Some(choice) = &mut survey.choice {
        Box::pin(try_options(at, choice, &list, &around, state_key.as_deref(), gone)).await?;
    }
    let is_nested =
        |list_key: &StackKey| nesting::is_nested_in(&list_key.stack, &run.stack) && list_key.sibling(&run.stack) == key;
    let nested =
        around.lists.readable().iter().filter(|(list_key, list)| is_nested(list_key) && list.open(clock.now()).next().is_some());
    survey.warnings.extend(nested.map(|(list_key, _)| {
        text::display(&format!(
            "the nested stack {} was torn down alone, and has a list of its own: name it, or use a sweep",
            list_key.stack
        ))
    }));
    Ok(Some(survey))
}

/// Corrects the reasons of the entries that lack an option, by trying the run with all options that it may set. The reason of an
/// entry advises the option that it lacks. If it would stay with all options, it gets that reason instead.
async fn try_options(
    at: Neighbourhood<'_>,
    choice: &mut ChosenLeftovers,
    list: &List,
    around: &Around,
    state_key: Option<&str>,
    gone: &Gone,
) -> Result<()> {
    let mut run = at.run.clone();
    run.options.delete_data |= at.run.allows(RequestOption::DeleteData);
    run.options.delete_retained |= at.run.allows(RequestOption::DeleteData) && at.run.allows(RequestOption::DeleteRetained);
    let lacks_option = |entry: &Entry| entry.bar(at.run).is_some() && entry.bar(&run).is_none();
    if !choice.listed.entries.values().any(lacks_option) {
        return Ok(());
    }
    let survey = survey_of(Neighbourhood { run: &run, ..at }, list, around, state_key, gone).await?;
    let (record, graph) = first_record(&run, survey, at.clock.now());
    let mut fates = waves::leftover_fates(record, &graph);
    for (id, entry) in choice.listed.entries.iter().filter(|(_, entry)| lacks_option(entry)) {
        if let Some(LeftoverFate::Needed { why } | LeftoverFate::Stays { why }) = fates.remove(&entry.key()) {
            choice.last_words.push(Finding::new(id, Code::Retained, why).ranked(Rank::OnlyWords));
            choice.listed.stay_anyway.insert(id.clone());
        }
    }
    Ok(())
}

/// What the bucket says about each entry. `state_key` encrypts the state of the stack's next life.
pub(crate) async fn survey_of(
    at: Neighbourhood<'_>,
    list: &List,
    around: &Around,
    state_key: Option<&str>,
    gone: &Gone,
) -> Result<Survey> {
    let (Neighbourhood { bucket, run, guardrails, .. }, key) = (at, at.run.key());
    let (mut choice, lives) = choice_with_rows(at, list, &around.states, state_key).await?;
    let marked = add_marks(at, &mut choice, around, gone).await?;
    let lists = around.lists.that_may_have(choice.listed.entries.values(), &run.region);
    for (other, list) in lists.iter().filter(|(other, _)| *other != key) {
        choice.add_list(run, &other.stack_ref(), list);
    }
    // An earlier version of Ebb has listed a `Table` and its `GlobalTable` side by side.
    choice.add_list(run, &key.stack_ref(), list);
    let retained_by_others = choice.add_retainers(Retainers { run, guardrails, lists: &lists }, &marked);
    let retained = choice.listed.entries.values().filter(|entry| entry.kind == Kind::Retained);
    for stack in BTreeSet::from_iter(retained.map(|entry| entry.origin().0.to_owned())) {
        choice.add_retained_file(run, &stack, adoptable::read(bucket, &key.sibling(&stack)).await?.as_ref());
    }
    choice.limit(guardrails.max_resources);
    let mut survey = judged(at, choice, lives, &around.states).await?;
    survey.found.verdict.retained_before = retained_by_others;
    let unread = around.lists.unreadable.iter().filter(|other| **other != key);
    let unread = Vec::from_iter(unread.map(|other| text::display(&other.leftovers())));
    for node in survey.graph.nodes().iter().filter(|node| !unread.is_empty() && outlasts_other_stacks(&node.row.resource_type)) {
        if !run.confirms_id(node.resource_id()) {
            survey.found.verdict.add_need(&node.id, Need::Retain(retainers::why_unread(run, &unread)));
        }
    }
    Ok(survey)
}

/// What the entries, their rows and the states say. It costs one request for each life. [`survey_of`] can only let more stay.
pub(crate) async fn survey_of_states(at: Neighbourhood<'_>, list: &List, states: &AllStates) -> Result<Survey> {
    let (choice, lives) = choice_with_rows(at, list, states, None).await?;
    judged(at, choice, lives, states).await
}

/// Decides which entries the run may delete, by the list, the failed pushes and the saved rows, and returns these rows, too.
/// Fails if the request names something that is no leftover.
async fn choice_with_rows(
    at: Neighbourhood<'_>,
    list: &List,
    states: &AllStates,
    state_key: Option<&str>,
) -> Result<(ChosenLeftovers, Lives)> {
    let Neighbourhood { bucket, run, guardrails, .. } = at;
    let (key, role) = (run.key(), run.target.as_ref().map(|target| target.role_arn.as_str()));
    let own = SelfProtection { state_key, ..guardrails.self_protection(&run.bucket, role) };
    let mut list = list.clone();
    let tried_creates = Box::pin(at.note_failed_pushes(&mut list, states)).await?;
    let mut choice = ChosenLeftovers::choose(&list, run, guardrails, &own);
    choice.tried_creates = tried_creates;
    let mut lives = Lives::default();
    refuse_unknown_names(&choice, run)?;
    saved_rows::read(bucket, &key, &list.entries, &mut lives).await?;
    choice.add_rows(run, &lives, guardrails, &own);
    Ok((choice, lives))
}

/// Compares the chosen leftovers with the neighbours, notes the entries that leave the list, and returns the survey.
async fn judged(at: Neighbourhood<'_>, mut choice: ChosenLeftovers, lives: Lives, states: &AllStates) -> Result<Survey> {
    let graph = graph(&choice.listed, &lives, at.run)?;
    let mut found = at.judge(states, graph.nodes(), &Default::default(), &Inside::new()).await?;
    endings::note(at.run, &mut choice, &mut found, states);
    Box::pin(endings::unlist_repeated_creates(at.bucket, at.run, &mut choice, states)).await;
    Ok(Survey {
        found,
        overridden: std::mem::take(&mut choice.overridden),
        choice: Some(choice),
        lives,
        ..Survey::from_graph(graph)
    })
}

/// The first record of a run with this survey, before AWS is asked.
pub(crate) fn first_record(run: &Run, survey: Survey, now: Instant) -> (RunRecord, Graph) {
    (record_for(run, &survey.graph, survey.choice, &survey.found.verdict, now), survey.graph)
}

pub(crate) fn record_for(
    run: &Run,
    graph: &Graph,
    choice: Option<ChosenLeftovers>,
    neighbours: &NeighbourVerdict,
    now: Instant,
) -> RunRecord {
    let mut record = waves::begin(run.clone(), graph, BTreeMap::new(), Vec::new(), now);
    Evidence { choice, ..Evidence::from_neighbours(neighbours) }.apply(&mut record, graph);
    record
}

/// Refuses a name in `retainResources` or `confirmResources` that is no leftover of the stack. A misspelt ID would spare nothing.
fn refuse_unknown_names(choice: &ChosenLeftovers, run: &Run) -> Result<()> {
    let entries = || choice.listed.entries.values();
    let retained =
        |id: &&String| !entries().any(|entry| entry.is_named_by(&Run { retain_resources: vec![(*id).clone()], ..run.clone() }));
    let confirmed = |id: &&String| {
        !entries().any(|entry| ResourceId::in_stack(&run.stack, id) == ResourceId::new(&run.stack, &entry.name_in_run()))
    };
    let unknown = run.retain_resources.iter().find(retained).map(|id| (RequestOption::RetainResources.field(), id));
    let Some((field, id)) =
        unknown.or(run.confirm_resources.iter().find(confirmed).map(|id| (RequestOption::ConfirmResources.field(), id)))
    else {
        return Ok(());
    };
    Err(RunResult::InvalidRequest.because(format!(
        "`{field}` has {id}, which is no leftover of the stack: take its name from a dry run, or from `ebb leftovers`"
    )))
}

/// The marks that can make an entry stay.
fn marks_of(run: &Run, choice: &ebb_engine::stored::record::LeftoversOfRun, node: &Node) -> Vec<String> {
    let key_marks = choice.entries.get(&node.id).into_iter().flat_map(ChosenLeftovers::key_marks);
    MarkPaths::in_run(run).all_for(node).into_iter().chain(key_marks).collect()
}

/// Reads the marks of the leftovers, and applies to `choice` their entries that have not ended. Returns the entries of the marks,
/// by the ID of each leftover.
async fn add_marks(
    at: Neighbourhood<'_>,
    choice: &mut ChosenLeftovers,
    around: &Around,
    gone: &Gone,
) -> Result<BTreeMap<String, Vec<Holder>>> {
    let Neighbourhood { bucket, run, .. } = at;
    let unwritten = Box::pin(after_repair::find(at, &around.marks)).await?;
    let nodes = choice.listed.nodes(&run.stack);
    let node_marks =
        |node: &Node| Vec::from_iter(marks_of(run, &choice.listed, node).into_iter().map(|path| (node.id.clone(), path)));
    let paths: Vec<(String, String)> = nodes
        .iter()
        .flat_map(node_marks)
        .filter(|(_, path)| around.marks.may_have(path) || unwritten.contains_key(path))
        .collect();
    let reads: Vec<_> = paths.iter().map(|(_, path)| marks::holders(bucket, path)).collect();
    let mut marked: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    for ((id, path), holders) in paths.iter().zip(try_at_once(reads).await?) {
        // Also a mark whose entries do not count any more ends with its resource.
        choice.listed.marks.extend((!holders.is_empty()).then(|| path.clone()));
        let mut counting = unwritten.get(path).cloned().unwrap_or_default();
        for holder in holders {
            if !ended_uses::has_ended(bucket, run, &holder, &around.states, &around.lists).await? {
                counting.push(holder);
            }
        }
        choice.add_mark(run, id, path, &counting, gone);
        marked.entry(id.clone()).or_default().extend(counting);
    }
    // These end with the data, also for the keys of other stacks.
    let key_marks = choice.needed_keys().into_iter().flat_map(|id| [needed_key(id), MarkPaths::in_run(run).kms_key(id)]);
    let key_marks: Vec<String> = key_marks.collect();
    choice.listed.marks.extend(key_marks);
    Ok(marked)
}
