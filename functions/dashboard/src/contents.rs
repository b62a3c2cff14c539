//! What a stack consists of: its size, the resources that can have data, what stays in AWS, and the stacks that use it. Everything
//! comes from the states and the marks, so every viewer may see it. It has names and types, but no values of properties.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_engine::marks::holder::Gone;
use ebb_engine::needs::graph_with_named_needs;
use ebb_engine::neighbours::Tie;
use ebb_engine::plan::functions_with_interfaces;
use ebb_engine::sweep::Tree;
use ebb_engine::{CriticalPath, Graph, Node};
use ebb_model::cdkd::state::Journal;
use ebb_model::id::nesting;
use ebb_model::request::{label, short_id};
use ebb_model::{Instant, Run, StateDoc};
use ebb_service::forecast::Forecaster;
use ebb_service::list::root;
use ebb_service::overview::site::Site;
use ebb_store::cdkd::state_file;
use ebb_store::index::trees_of;
use ebb_store::marks::retained::ListedMarks;

use crate::prelude::*;
use crate::save;
use crate::widget::numbers;

const MAX_NAMES: usize = 12;
/// As many as a stack of CloudFormation can have, because only a row that is shown has its button.
const MAX_DATA: usize = 500;
/// The page knows only names. It takes a run to ask AWS whether a resource is newer than the choice.
const NOT_COVERED: &str = "Saving does not cover a table or a database that is restored or replaced later. Save that again with ";

pub(crate) struct Contents {
    stack: StackRef,
    owner: Option<String>,
    changed: Option<Instant>,
    /// The number of resources of each type, the most first.
    types: Vec<(String, usize)>,
    /// How many resources can have data, whether a teardown deletes or retains them.
    stores: usize,
    with_data: Vec<ListedResource>,
    retained: Vec<ListedResource>,
    /// Why Ebb only reads the stack.
    too_new: Option<String>,
    /// The resources with data that a teardown deletes without looking into them.
    with_contents: Vec<ListedResource>,
    /// The states of the stack and its nested stacks, by name.
    docs: Vec<(String, StateDoc)>,
    /// The typical time of a teardown.
    time: Result<Duration>,
}

#[derive(Clone, PartialEq)]
struct ListedResource {
    id: String,
    can_be_saved: bool,
    name: String,
    construct_path: Option<String>,
    resource_type: String,
}

/// Returns how long a teardown usually takes. That includes the wait for Lambda's network interfaces, if the installation may not
/// take functions out of their VPC.
fn usual_time(graph: &Graph, deps: &OverviewDeps) -> Duration {
    let functions = functions_with_interfaces(graph, |node| node.fate.is_deleted());
    let is_late = |node: &Node| !deps.guardrails.extended_rights && functions.contains(&node.id);
    Duration::from_millis((CriticalPath::with_late_interfaces(graph, is_late).longest() * 1000.0) as u64)
}

impl Contents {
    /// Reads the states of the stack and its nested stacks, and sorts their resources. Fails if there is no state.
    pub(crate) async fn read(stack: &StackRef, deps: &OverviewDeps) -> Result<Contents> {
        let location = deps.location().await?;
        let states = deps.index.stacks(&*location.bucket, &location.prefix).await?;
        let own = states.iter().filter(|state| root(state) == *stack);
        let own = own.map(|state| StackRef { stack: state.listed.stack.clone(), region: stack.region.clone() });
        let reads = own.map(|own| async move { Ok(with_journal(&own, location).await?.map(|doc| (own.stack, doc))) });
        let docs: Vec<(String, StateDoc)> = try_at_once::<_, RunError>(reads).await?.into_iter().flatten().collect();
        if docs.is_empty() {
            return Err(RunResult::StackNotFound.because(format!("{} does not exist any more", stack.stack)));
        }
        let nodes = Node::all(docs.iter().map(|(name, doc)| (name.as_str(), doc)));
        let named = |node: &Node| {
            let name = nesting::id_within(&node.id, &stack.stack).unwrap_or(&node.id);
            ListedResource {
                id: node.id.clone(),
                can_be_saved: node.row.is_data_for_choices(),
                name: text::display(name),
                construct_path: node.row.construct_path.clone(),
                resource_type: short(&node.row.resource_type),
            }
        };
        let (retained, deleted): (Vec<&Node>, Vec<&Node>) = nodes.iter().partition(|node| node.fate.is_retained());
        let can_have_data = |node: &&Node| ebb_catalog::can_hold_data(&node.row.resource_type);
        let trees = trees_of(states, None, deps.guardrails.schemas);
        Ok(Contents {
            stack: stack.clone(),
            owner: trees.iter().find(|tree| tree.stack == stack.stack && tree.region == stack.region).and_then(Tree::owner),
            changed: docs.iter().filter_map(|(_, doc)| doc.last_modified()).max(),
            types: types(&nodes),
            stores: nodes.iter().filter(can_have_data).count(),
            with_contents: deleted
                .iter()
                .copied()
                .filter(|node| ebb_catalog::goes_with_contents(&node.row.resource_type))
                .map(named)
                .collect(),
            with_data: deleted.into_iter().filter(can_have_data).map(named).collect(),
            retained: retained.into_iter().map(named).collect(),
            too_new: docs.iter().find_map(|(_, doc)| deps.guardrails.schemas.why_not("its state", doc.newer_schema())),
            time: Graph::build(nodes).map(|graph| usual_time(&graph_with_named_needs(graph, &stack.region), deps)),
            docs,
        })
    }

    /// Renders the line with the stack's place, owner and last change.
    pub(crate) fn subtitle(&self, widget: &Widget<'_>) -> Markup {
        html! {
            p.small.soft {
                (widget.place(&self.stack.region)) @if let Some(owner) = &self.owner { " · owner " (owner) }
                @if let Some(at) = self.changed { " · changed " (widget.ago(at)) }
            }
        }
    }

    /// Counts the resources of all types.
    fn resources(&self) -> usize {
        self.types.iter().map(|(_, resources)| resources).sum()
    }

    /// The IDs of the data that someone has saved, or that is in a saved nested stack.
    async fn saved(&self, deps: &OverviewDeps) -> Result<BTreeSet<String>> {
        let site = deps.location().await?;
        let run = Run { stack: self.stack.stack.clone(), region: self.stack.region.clone(), ..site.place() };
        let mut data = Node::all(self.docs.iter().map(|(name, doc)| (name.as_str(), doc)));
        data.retain(|node| node.row.is_data_for_choices());
        if data.is_empty() {
            return Ok(BTreeSet::new());
        }
        let spared = ListedMarks::read(&*site.bucket).await?.spared(&*site.bucket, &run, &data, &Gone::default()).await?;
        let mut saved = BTreeSet::new();
        for chosen in data.iter().filter(|node| spared.is_saved(&node.id)) {
            saved.insert(chosen.id.clone());
            if chosen.row.is_nested_stack() {
                let nested = nesting::nested_name(&chosen.stack, &chosen.row.logical_id);
                saved.extend(data.iter().filter(|node| nesting::is_within(&node.stack, &nested)).map(|node| node.id.clone()));
            }
        }
        Ok(saved)
    }

    /// Renders the lists of saved, deleted and retained data, and the types. With a `warning`, saved data is not called safe.
    fn lists(&self, saved: &BTreeSet<String>, warning: Option<Markup>, widget: &Widget<'_>) -> Markup {
        let others = Vec::from_iter(self.with_data.iter().filter(|row| !self.with_contents.contains(row)).cloned());
        let lists = [
            ("Can have data", &others),
            ("Deleted with their contents", &self.with_contents),
            ("Stays in AWS, by its deletion policy", &self.retained),
        ];
        let all = lists.iter().flat_map(|(_, rows)| rows.iter());
        let title_of_saved = if warning.is_some() { "Chosen, but perhaps not safe yet" } else { "Saved for good" };
        html! {
            @if let Some(warning) = warning { (warning) }
            (list(title_of_saved, all.filter(|row| saved.contains(&row.id)), |_| html! {}))
            @if !saved.is_empty() { p.small.soft { (NOT_COVERED) code { "ebb save" } "." } }
            @for (title, rows) in lists {
                (list(title, rows.iter().filter(|row| !saved.contains(&row.id)), |row| self.button(row, widget)))
            }
            (self.types())
        }
    }

    /// Renders the button that saves the resource, or nothing if it cannot be saved.
    fn button(&self, row: &ListedResource, widget: &Widget<'_>) -> Markup {
        html! { @if row.can_be_saved { (save::button(&self.stack, short_id(&self.stack.stack, &row.id), &row.name, widget)) } }
    }

    /// Renders the most frequent resource types, each with its number.
    pub(crate) fn types(&self) -> Markup {
        html! {
            @if !self.types.is_empty() {
                h3 { "What is in it" }
                div.rows.columns {
                    @for (name, resources) in self.types.iter().take(MAX_NAMES) { div { span { (name) } span.number { (resources) } } }
                }
                @if self.types.len() > MAX_NAMES { p.small.soft { "and " (count(self.types.len() - MAX_NAMES, "more type")) } }
            }
        }
    }
}

/// Renders the window of a stack: its size, its data, and the stacks that use it.
pub(crate) async fn show(stack: &StackRef, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let contents = Contents::read(stack, deps).await?;
    let (users, saved) = tokio::join!(users(&contents, deps), contents.saved(deps));
    let mut warning = None;
    if saved.as_ref().is_ok_and(|saved| !saved.is_empty()) {
        warning = save::warning_of_teardown(stack, deps.location().await?, widget).await;
    }
    let time = contents.time.as_ref().map(|time| (roughly(*time), "a teardown usually takes")).ok();
    let facts = [
        Some((contents.resources().to_string(), if contents.resources() == 1 { "resource" } else { "resources" })),
        time,
        Some((contents.stores.to_string(), "can have data")),
    ];
    Ok(html! {
        h2 { (stack.stack) }
        (contents.subtitle(widget))
        (numbers(&facts.into_iter().flatten().collect::<Vec<_>>()))
        @if let Some(why) = &contents.too_new { (widget.message(Tone::Bad, &format!("Ebb cannot tear this stack down: {why}"))) }
        @if let Err(why) = &contents.time { (widget.message(Tone::Bad, &why.message)) }
        @match &users {
            Ok(users) if users.is_empty() => {}
            Ok(users) => div.card.note {
                p { b { "Other stacks use it." } " The plan of a teardown says whether that refuses it, or lets resources stay." }
                (bullets(users, MAX_NAMES, |tie| html! { (tie.words) }))
            },
            Err(error) => (widget.message(Tone::Note, &format!("Ebb cannot tell which stacks use it: {}", error.message))),
        }
        @if let Err(error) = &saved { (widget.message(Tone::Note, &format!("Ebb cannot tell what is saved: {}", error.message))) }
        (contents.lists(&saved.unwrap_or_default(), warning, widget))
    })
}

/// Renders the resources under `title`, each with its button, or nothing if there are none.
fn list<'a>(title: &str, rows: impl Iterator<Item = &'a ListedResource>, button: impl Fn(&ListedResource) -> Markup) -> Markup {
    let rows = Vec::from_iter(rows);
    html! {
        @if !rows.is_empty() {
            h3 { (title) }
            (bullets(&rows, MAX_DATA, |row| html! {
                b { (row.name) } (construct_path(row.construct_path.as_deref())) " " span.small.soft { (row.resource_type) } " " (button(row))
            }))
        }
    }
}

/// Reads the stack's state with the resources of its journal, or returns `None` if there is no stack. A teardown also deletes
/// what only the rollback journal records.
async fn with_journal(stack: &StackRef, site: &Site) -> Result<Option<StateDoc>> {
    let key = site.key(stack);
    let path = key.rollback_journal();
    let (doc, journal) = tokio::join!(state_file::read_only(&*site.bucket, &key), site.bucket.get(&path));
    Ok(match journal?.and_then(|object| Journal::parse(&object.body)) {
        Some(journal) => doc?.map(|doc| doc.with_journal(&journal)),
        None => doc?,
    })
}

/// Finds the other stacks that use this one.
async fn users(contents: &Contents, deps: &OverviewDeps) -> Result<Vec<Tie>> {
    let (site, StackRef { stack, region }) = (deps.location().await?, contents.stack.clone());
    let run = Run { stack, region, ..site.place() };
    let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
    Box::pin(forecaster.users(&*site.bucket, &run, &contents.docs)).await
}

/// Counts the resources of each type, the most frequent first.
fn types(nodes: &[Node]) -> Vec<(String, usize)> {
    let mut types: BTreeMap<String, usize> = BTreeMap::new();
    for node in nodes {
        *types.entry(short(&node.row.resource_type)).or_default() += 1;
    }
    let mut types: Vec<(String, usize)> = types.into_iter().collect();
    types.sort_by(|(a, many), (b, more)| more.cmp(many).then(a.cmp(b)));
    types
}

fn short(resource_type: &str) -> String {
    text::display(label::short_type(resource_type))
}
