//! What follows for a run from all its neighbours: whether it is refused, and which of its resources stay. Every message names
//! the other stack, and none has the value of a property.

use std::collections::{BTreeMap, BTreeSet};

use super::Overlap;
use super::needs::{How, Use};
use crate::base::text;
use crate::cdkd::state::{Import, producer, tree};
use crate::record::Exports;
use crate::{Node, Result, Run, RunResult, root_of};

/// How many neighbours an error names, and how many resources get a warning of their own.
const NAMED: usize = 12;

/// What one state of the bucket has to do with the run.
#[derive(Debug, Default)]
pub struct Seen {
    pub prefix: String,
    /// `IgnorePrefixes` has no effect on the app's own prefix.
    pub is_prefix_of_app: bool,
    pub stack: String,
    /// `None` if neither the key nor the state has it.
    pub region: Option<String>,
    pub imports: Vec<Import>,
    pub overlap: Overlap,
    /// If not, Ebb has only searched its text.
    pub is_parsed: bool,
    /// What protects this state, in words.
    pub protection: Option<String>,
    /// The request names it in `goesWith`, and neither a guardrail for names nor a person keeps it.
    pub goes_too: bool,
}

#[derive(Debug, Default)]
pub struct Verdict {
    /// The resources (`stack/LogicalId`) that a neighbour records, too.
    pub shared: BTreeMap<String, Neighbour>,
    /// The resources that a neighbour needs.
    pub needed: BTreeMap<String, Need>,
    pub warnings: Vec<String>,
}

/// Refuses the run if a neighbour imports or uses an exported value, or is a copy of the stack under another prefix. `nodes` are
/// the resources that are left.
pub fn judge(run: &Run, nodes: &[Node], exports: &Exports, seen: &[Seen]) -> Result<Verdict> {
    let judge = Judge { run, exports, seen };
    judge.refuse_twins(nodes)?;
    let mut verdict = Verdict { warnings: judge.refuse_consumers()?, ..Verdict::default() };
    let mut mentioned = BTreeMap::new();
    for neighbour in seen {
        for (id, row) in &neighbour.overlap.shared {
            // A neighbour whose state was parsed replaces one whose text was only searched.
            if neighbour.is_parsed || !verdict.shared.contains_key(id) {
                verdict
                    .shared
                    .insert(id.clone(), Neighbour { name: judge.row_of(neighbour, row), is_certain: neighbour.is_parsed });
            }
        }
        for (id, how) in &neighbour.overlap.needs {
            match judge.need(neighbour, id, how) {
                Some(need) if verdict.needed.get(id).is_none_or(|known| need.outweighs(known)) => {
                    verdict.needed.insert(id.clone(), need);
                }
                None if how.how == How::Policy && !judge.goes_too(neighbour) => {
                    mentioned.entry(id).or_insert_with(|| judge.row_of(neighbour, &how.by));
                }
                _ => {}
            }
        }
    }
    mentioned.retain(|id, _| !verdict.needed.contains_key(*id) && !verdict.shared.contains_key(*id));
    let warning = |(id, by): (&&String, &String)| {
        format!(
            "an IAM policy in {by} names {}. That does not keep it: to keep it, name it in retainResources",
            text::display(id)
        )
    };
    verdict.warnings.extend(mentioned.iter().take(NAMED).map(warning));
    if mentioned.len() > NAMED {
        verdict.warnings.push(format!("IAM policies of other stacks name {} more keys or data stores", mentioned.len() - NAMED));
    }
    Ok(verdict)
}

struct Judge<'a> {
    run: &'a Run,
    exports: &'a Exports,
    seen: &'a [Seen],
}

impl Judge<'_> {
    /// Two states of one stack: Ebb cannot tell which of them is true.
    fn refuse_twins(&self, nodes: &[Node]) -> Result<()> {
        let is_twin =
            |other: &&Seen| other.is_parsed && !self.is_here(other) && root_of(&other.stack) == root_of(&self.run.stack);
        // Two copies of an app can both set a policy of a third stack's resource, or a setting of the account.
        let is_setting = |name: &str| ebb_types::part_of(name).is_some() || ebb_types::is_account_setting(name);
        for twin in self.seen.iter().filter(is_twin) {
            let is_same = |node: &&Node| twin.overlap.shared.contains_key(&node.id) && !is_setting(&node.row.resource_type);
            let Some(node) = nodes.iter().find(is_same) else { continue };
            let (name, id, prefix) = (self.name(twin), text::display(&node.id), shown_prefix(&twin.prefix));
            let fix = match twin.is_prefix_of_app {
                true => "That is the app's own prefix: tear the stack down there, or".to_owned(),
                false => {
                    format!("If that state is a backup, the app's owner adds {prefix} to the parameter IgnorePrefixes. Otherwise")
                }
            };
            return Err(RunResult::Refused.because(format!(
                "{name} has the same name and records the same resources, such as {id}. {fix} remove the state that is out of date"
            )));
        }
        Ok(())
    }

    /// Returns warnings about the uses that do not refuse.
    fn refuse_consumers(&self) -> Result<Vec<String>> {
        let (run, mut consumers, mut warnings) = (self.run, Vec::new(), Vec::new());
        let (stack, producers) = (text::display(&run.stack), self.producers());
        for other in self.seen {
            // cdkd looks for an export under the importer's prefix only.
            let is_ours = |import: &&Import| {
                self.is_here(other) && self.exports.stacks.iter().any(|stack| import.reads(stack, &run.region))
            };
            let imports = other.imports.iter().filter(is_ours);
            let before = consumers.len();
            consumers.extend(imports.map(|import| format!("{} imports {}", self.name(other), text::display(&import.name))));
            // If a nested stack is torn down alone, its parent may still use its values.
            let is_family = self.is_here(other) && other.tree() == tree(&run.stack, &run.region);
            let Some((id, row)) = other.overlap.used.as_ref().filter(|_| consumers.len() == before && !is_family) else {
                continue;
            };
            let row = if row.is_empty() { String::new() } else { format!(" in {}", text::display(row)) };
            let uses = format!("{} uses {}{row}", self.name(other), text::display(id));
            if self.is_here(other) && producers.contains(&other.tree()) {
                warnings.push(format!("{uses}. {stack} imports from that stack, so {stack} goes first"));
            } else if !self.goes_too(other) {
                consumers.push(uses);
            }
        }
        if consumers.is_empty() {
            warnings.truncate(NAMED);
            return Ok(warnings);
        }
        consumers.sort();
        consumers.dedup();
        let consumers = text::first(&consumers, NAMED, "; ");
        Err(RunResult::ActiveImports.because(format!("other stacks use values of {stack}: {consumers}")))
    }

    /// The stacks from which the run's stacks import, also through others. None of them can go first.
    fn producers(&self) -> BTreeSet<String> {
        let mut producers = self.exports.producers.clone();
        let mut importers: Vec<&Seen> =
            self.seen.iter().filter(|other| self.is_here(other) && !other.imports.is_empty()).collect();
        while let Some(at) = importers.iter().position(|other| producers.contains(&other.tree())) {
            producers.extend(importers.swap_remove(at).imports.iter().map(producer));
        }
        producers
    }

    fn need(&self, other: &Seen, id: &str, Use { how, by }: &Use) -> Option<Need> {
        let (by, (stack, logical_id)) = (self.row_of(other, by), id.split_once('/')?);
        match how {
            How::StateKey => Some(Need::Retain(format!("it encrypts the state of {}", self.name(other)))),
            How::Notifications => Some(Need::OwnEntriesOnly(format!("{by} has notifications on the same bucket"))),
            // Without `deleteData`, the container's delete would refuse what the other teardown has not deleted yet.
            How::Contents if self.goes_too(other) && self.run.options.delete_data => None,
            How::Contents => Some(Need::Hold(format!("{by} is in it"))),
            How::Property | How::Policy if self.goes_too(other) => None,
            How::Property => Some(Need::Retain(format!("{by} uses it"))),
            How::Policy if self.run.confirms_id(stack, logical_id) => None,
            How::Policy => self.protection(other).map(|protection| {
                Need::Retain(format!(
                    "an IAM policy in {by} names it, and that stack is protected ({protection}). With confirmResources, a teardown \
                     deletes it"
                ))
            }),
        }
    }

    /// What protects a stack or one of the stacks that are nested with it.
    fn protection(&self, of: &Seen) -> Option<&str> {
        let protected = self.seen.iter().filter(|other| other.protection.is_some());
        protected
            .filter(|other| other.prefix == of.prefix && other.tree() == of.tree())
            .find_map(|other| other.protection.as_deref())
    }

    fn goes_too(&self, other: &Seen) -> bool {
        other.goes_too && other.is_parsed && self.protection(other).is_none()
    }

    fn is_here(&self, other: &Seen) -> bool {
        other.prefix == self.run.prefix
    }

    fn name(&self, other: &Seen) -> String {
        let region = other.region.as_deref().unwrap_or("an unknown region");
        let prefix = if self.is_here(other) { String::new() } else { format!(" under {}", shown_prefix(&other.prefix)) };
        text::display(&format!("{} in {region}{prefix}", other.stack))
    }

    fn row_of(&self, other: &Seen, logical_id: &str) -> String {
        if logical_id.is_empty() { self.name(other) } else { format!("{} of {}", text::display(logical_id), self.name(other)) }
    }
}

impl Seen {
    fn tree(&self) -> String {
        tree(&self.stack, self.region.as_deref().unwrap_or_default())
    }
}

/// A prefix as messages and `IgnorePrefixes` have it.
pub fn shown_prefix(prefix: &str) -> String {
    text::display(&format!("{prefix}/"))
}

/// What becomes of a resource that another stack needs. The text says who needs it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Need {
    /// A key or a data store is retained with its parts and its keys, and the rest of the stack goes.
    Retain(String),
    /// A container stays in the state until the other stack has removed what it has in it.
    Hold(String),
    /// The handler of a bucket's notifications is not called, and the worker removes the recorded entries itself.
    OwnEntriesOnly(String),
}

impl Need {
    /// Whether it replaces `other` for one resource. A record in the state is better than a leftover.
    pub(crate) fn outweighs(&self, other: &Need) -> bool {
        matches!((self, other), (Need::Hold(_), Need::Retain(_)))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Neighbour {
    /// The logical id and the stack, display-safe.
    pub name: String,
    /// Whether its state could be parsed. If not, its text contains the resource's names, and this state keeps its record.
    pub is_certain: bool,
}
