//! Checks the neighbours of a run: which of them import or use a value of the run's stacks, and which record the same resources.

use std::collections::BTreeMap;

use ebb_core::importers::{imports_of_unparsed, not_known};
use ebb_core::leftovers::NamedLogs;
use ebb_core::lock::Reading;
use ebb_core::neighbours::{Claims, Overlap};
use ebb_core::plan::Neighbour;
use ebb_core::record::Exports;
use ebb_core::state::Import;
use ebb_core::{Bucket, Clock, Layout, Node, Result, Run, RunError, RunResult, StackKey, StackRef, StateDoc, root_of, text};
use ebb_store::{Content, IndexedState, StateIndex, at_once};

use crate::leftovers::named_logs;

const NAMED: usize = 12;

#[derive(Debug, Default)]
pub(crate) struct Found {
    /// The resources (`stack/LogicalId`) that a neighbour records, too.
    pub(crate) shared: BTreeMap<String, Neighbour>,
    pub(crate) warnings: Vec<String>,
    pub(crate) log_groups: NamedLogs,
}

#[derive(Clone, Copy)]
pub(crate) struct Neighbourhood<'a> {
    pub(crate) bucket: &'a dyn Bucket,
    pub(crate) clock: &'a dyn Clock,
    pub(crate) index: &'a StateIndex,
    pub(crate) run: &'a Run,
}

#[derive(Default)]
struct Answer {
    overlap: Overlap,
    imports: Vec<Import>,
    is_parsed: bool,
    warning: Option<String>,
}

impl Neighbourhood<'_> {
    pub(crate) async fn states(self) -> Result<Vec<IndexedState>> {
        let run = self.run;
        let nested = format!("{}~", run.stack);
        let is_own =
            |other: &StackRef| other.region == run.region && (other.stack == run.stack || other.stack.starts_with(&nested));
        self.index.states(self.bucket, &run.prefix, is_own).await.map_err(|error| {
            let message = format!("Ebb does not know whether other stacks use {}: {error}", text::display(&run.stack));
            RunError::from(error).run_result.because(message)
        })
    }

    /// Checks all neighbours. `nodes` are the resources that are left. Refuses the run if a neighbour uses an exported value, as
    /// cdkd does, or if a state cannot be read.
    pub(crate) async fn judge(self, states: Vec<IndexedState>, nodes: &[Node], exports: &Exports) -> Result<Found> {
        let run = self.run;
        let stack = text::display(&run.stack);
        let claims = Claims::of(nodes, &run.region, &exports.ids);
        // A legacy state of the same stack without a region belongs to the run.
        let others = states.into_iter().filter(|state| {
            let listed = &state.listed;
            !(listed.legacy && listed.stack == run.stack && listed.region.as_ref().is_none_or(|region| *region == run.region))
                || matches!(state.content, Content::Withheld(_))
        });
        let claims = &claims;
        let answers = at_once(others.map(|state| async move {
            let answer = self.check_state(claims, &state).await;
            (state, answer)
        }));
        let answers = answers.await;
        let log_groups = named_logs(answers.iter().map(|(state, _)| state));
        let (mut found, mut consumers) = (Found { log_groups, ..Found::default() }, Vec::new());
        for (IndexedState { listed, .. }, answer) in answers {
            let answer = answer.map_err(|why| not_known(&format!("others use {stack}"), &why))?;
            let name = text::display(&format!("{} in {}", listed.stack, listed.region.as_deref().unwrap_or("an unknown region")));
            found.warnings.extend(answer.warning);
            let is_import = |import: &&Import| exports.stacks.iter().any(|stack| import.reads(stack, &run.region));
            let before = consumers.len();
            consumers.extend(
                answer.imports.iter().filter(is_import).map(|import| format!("{name} imports {}", text::display(&import.name))),
            );
            // If a nested stack is torn down alone, its parent may still use its values.
            let is_family = root_of(&listed.stack) == root_of(&run.stack) && listed.region.as_ref() == Some(&run.region);
            if let Some((id, row)) = answer.overlap.used.filter(|_| consumers.len() == before && !is_family) {
                let row = if row.is_empty() { String::new() } else { format!(" in {}", text::display(&row)) };
                consumers.push(format!("{name} uses {}{row}", text::display(&id)));
            }
            for (id, row) in answer.overlap.shared {
                let name = if row.is_empty() { name.clone() } else { format!("{} of {name}", text::display(&row)) };
                // A neighbour whose state was parsed replaces one whose text was only searched.
                let neighbour = Neighbour { name, is_certain: answer.is_parsed };
                if answer.is_parsed || !found.shared.contains_key(&id) {
                    found.shared.insert(id, neighbour);
                }
            }
        }
        if consumers.is_empty() {
            return Ok(found);
        }
        consumers.sort();
        consumers.dedup();
        Err(RunResult::ActiveImports
            .because(format!("other stacks use values of {stack}: {}", text::first(&consumers, NAMED, "; "))))
    }

    async fn check_state(self, claims: &Claims, state: &IndexedState) -> Result<Answer> {
        match &state.content {
            Content::Withheld(why) => Err(why.clone()),
            Content::Unparsed(body) => unparsed(claims, &state.listed.key, body),
            Content::Summary(entry) => {
                let imports = entry.summary.imports.clone();
                // The hashes contain the region, which the oldest states do not have.
                match state.listed.region.is_none() || claims.may_overlap(&entry.summary) {
                    true => self.compare(claims, state, imports).await,
                    false => Ok(Answer { imports, is_parsed: true, ..Answer::default() }),
                }
            }
        }
    }

    /// Compares with the neighbour's state, because the index contains only hashes.
    async fn compare(self, claims: &Claims, state: &IndexedState, imports: Vec<Import>) -> Result<Answer> {
        let listed = &state.listed;
        // Like cdkd, Ebb takes a state without a region for one of the run's region.
        let region = listed.region.as_deref().unwrap_or(&self.run.region);
        // The lock is read before the state. If the neighbour's teardown ends in between, the state already shows its result.
        let is_torn_down = self.is_torn_down(&StackKey::new(&self.run.prefix, &listed.stack, region)).await?;
        let Some(object) = self.bucket.get(&listed.key).await? else {
            return Ok(Answer::default());
        };
        let layout = if listed.legacy { Layout::Legacy } else { Layout::Regional };
        let Ok(doc) = StateDoc::parse_to_read(&object.body, layout) else { return unparsed(claims, &listed.key, &object.body) };
        let mut overlap = claims.overlap(&doc, region);
        if is_torn_down {
            let given_up = doc.given_up();
            overlap.shared.retain(|_, row| !given_up.contains(row));
        }
        Ok(Answer { overlap, imports, is_parsed: true, warning: None })
    }

    /// Whether a teardown of the stack is running. Only then does the stack give up the resources that its state marks.
    async fn is_torn_down(self, key: &StackKey) -> Result<bool> {
        let lock = self.bucket.get(&key.lock()).await?;
        Ok(lock.is_some_and(|lock| Reading::of(&lock.body).is_of_a_teardown(self.clock.now(), lock.date)))
    }
}

/// Searches the text of a state that is malformed or has a newer version.
fn unparsed(claims: &Claims, key: &str, body: &[u8]) -> Result<Answer> {
    let imports = imports_of_unparsed(body).map_err(|why| why.run_result.because(format!("{key}: {}", why.message)))?;
    let warning = imports.as_ref().err().map(|why| {
        text::display(&format!("Ebb could not parse {key}, so it only searched the text for shared resources: {why}"))
    });
    let overlap = claims.search(&String::from_utf8_lossy(body));
    Ok(Answer { overlap, imports: imports.unwrap_or_default(), is_parsed: false, warning })
}
