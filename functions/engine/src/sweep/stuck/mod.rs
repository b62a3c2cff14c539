//! A due leftover that stays although no one has chosen to keep it, as a sweep and `ebb leftovers` show it.

mod words;

use ebb_model::json::is_default;
use ebb_model::request::label;
use ebb_model::request::label::ShortNames;
use ebb_model::text::count;
use ebb_model::{Instant, RequestOption, Run, StackRef, text};
use serde::{Deserialize, Serialize};
pub use words::in_few_words;

use crate::stored::list::{Entry, Kind};

/// The output of a sweep has room for so many IDs of one call. `ebb leftovers` has all.
const MOST_IDS: usize = 20;

/// A leftover that needs attention.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct StuckLeftover {
    /// The stack that has left it.
    pub stack: String,
    /// The stack's region.
    pub region: String,
    /// Its account.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub account: String,
    /// If the sweep has several locations: the number of its own, from 0, in the order of the request.
    pub location: Option<usize>,
    /// The value of the stack's tag `owner`.
    pub owner: Option<String>,
    /// Its name in AWS, or its logical ID if it has none.
    pub name: String,
    /// Its ID for `confirmResources`.
    pub id: String,
    /// Why it stays.
    pub reason: String,
    /// The fields with which a teardown with `onlyLeftovers` deletes it. Empty if only a person can.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deleted_with: Vec<String>,
    /// How many more it stands for. All that the deployments of one stack have left outside its state needs attention once.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub more: usize,
    /// All that it stands for, in a few words.
    #[serde(default, skip_serializing_if = "is_default")]
    pub what: String,
    /// If it stands for orphans: their IDs. The lists are empty if there is no room for them.
    pub orphans: Option<Orphans>,
    /// When a later teardown has left more. The printed delete spares that, because it may still have its time to undo.
    pub left_before: Option<Instant>,
}

/// The IDs of orphans, by what ends their call.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Orphans {
    /// Ebb deletes these if `confirmResources` names them.
    pub to_confirm: Vec<String>,
    /// Only a person can delete these.
    pub by_hand: Vec<String>,
    /// Ebb cannot ask AWS about these, for example because their creates have only begun.
    pub to_dismiss: Vec<String>,
    /// Whether that dismissal lets Ebb delete a key.
    pub holds_keys: bool,
}

impl Orphans {
    fn from_entries(entries: &[&Entry]) -> Orphans {
        let mut orphans = Orphans::default();
        for entry in entries {
            if entry.ends_only_by_dismissal() {
                orphans.to_dismiss.push(entry.name_in_run());
                orphans.holds_keys |= entry.is_begun_create() && !entry.facts.needs.is_empty();
            } else if entry.kind == Kind::Orphan && entry.stuck().is_some_and(|stuck| stuck.way_out.is_some()) {
                orphans.to_confirm.push(entry.name_in_run());
            } else {
                orphans.by_hand.push(entry.name_in_run());
            }
        }
        orphans
    }
}

impl StuckLeftover {
    /// Describes an entry with the fields that would delete it, or returns `None` unless it needs attention.
    pub fn from_entry(StackRef { stack, region }: &StackRef, entry: &Entry) -> Option<StuckLeftover> {
        let stuck = entry.stuck()?;
        let usual: &[RequestOption] = match entry.option().and_then(RequestOption::from_field) {
            _ if entry.is_confirmable_orphan() || entry.notes.needs_confirmation => {
                &[RequestOption::DeleteData, RequestOption::DeleteRetained, RequestOption::ConfirmResources]
            }
            _ if entry.facts.was_candidate => &[RequestOption::DeleteData, RequestOption::DeleteRetained],
            Some(RequestOption::DeleteRetained) => &[RequestOption::DeleteData, RequestOption::DeleteRetained],
            Some(_) => &[RequestOption::DeleteData],
            None => &[],
        };
        let with_usual = |way_out: &str| {
            usual
                .iter()
                .map(|option| option.field())
                .filter(|field| *field != way_out)
                .chain([way_out])
                .map(str::to_owned)
                .collect()
        };
        let name = if entry.physical_id.is_empty() { label::logical_id(stack, &entry.id) } else { &entry.physical_id };
        Some(StuckLeftover {
            stack: text::display(stack),
            region: text::display(region),
            account: String::new(),
            location: None,
            owner: entry.owner.clone(),
            name: text::display(name),
            id: entry.name_in_run(),
            reason: stuck.why.clone(),
            deleted_with: stuck.way_out.as_deref().map(with_usual).unwrap_or_default(),
            more: 0,
            what: String::new(),
            orphans: None,
            left_before: None,
        })
    }

    pub fn stack_ref(&self) -> StackRef {
        StackRef { stack: self.stack.clone(), region: self.region.clone() }
    }

    /// Returns those of these entries of the run's list that need attention, and are old enough for the run or need no age.
    pub fn among<'a>(entries: impl IntoIterator<Item = &'a Entry>, run: &Run) -> Vec<StuckLeftover> {
        let mut all = StuckLeftover::all_that_call(&run.key().stack_ref(), &Vec::from_iter(entries), |entry| entry.calls_in(run));
        for call in all.iter_mut().filter(|call| call.more >= MOST_IDS) {
            call.orphans = Some(Orphans::default());
        }
        all
    }

    /// Those of the entries of one list that need attention.
    pub fn all_in_list<'a>(stack: &StackRef, entries: impl IntoIterator<Item = &'a Entry>) -> Vec<StuckLeftover> {
        StuckLeftover::all_that_call(stack, &Vec::from_iter(entries), |entry| entry.stuck().is_some())
    }

    /// Describes the entries that need attention and for which `calls` is true. Orphans share one, unless a check in AWS has
    /// refused them.
    fn all_that_call(stack: &StackRef, entries: &[&Entry], calls: impl Fn(&Entry) -> bool) -> Vec<StuckLeftover> {
        let calling: Vec<&Entry> = entries.iter().copied().filter(|entry| calls(entry)).collect();
        let Some(newest) = calling.iter().map(|entry| entry.last_wanted()).max() else {
            return Vec::new();
        };
        let is_later = |entry: &&&Entry| entry.left_at > newest && calling.iter().all(|own| own.run_id != entry.run_id);
        let left_before =
            entries.iter().filter(is_later).filter(|entry| entry.option().is_some()).map(|entry| entry.left_at).min();
        let names = ShortNames::among(&stack.stack, entries.iter().map(|entry| entry.named()));
        let mut stuck = Vec::new();
        let mut orphans = Vec::new();
        for entry in calling {
            let Some(mut own) = StuckLeftover::from_entry(stack, entry) else { continue };
            // If a check in AWS has refused its delete, a person has to read why.
            if entry.facts.was_candidate && entry.kind != Kind::Retained && entry.notes.refused_by_aws.is_none() {
                orphans.push(entry);
            } else {
                own.what = entry.with_noun(&names.short_name(&stack.stack, &entry.id));
                stuck.push(own);
            }
        }
        stuck.extend(StuckLeftover::from_orphans(stack, &orphans, &names));
        stuck.into_iter().map(|call| StuckLeftover { left_before, ..call }).collect()
    }

    /// Returns one leftover that stands for all these orphans, or `None` if there are none or the first needs no attention.
    fn from_orphans(stack: &StackRef, entries: &[&Entry], names: &ShortNames) -> Option<StuckLeftover> {
        let first = entries.first()?;
        let orphans = Orphans::from_entries(entries);
        let mut all = StuckLeftover::from_entry(stack, first)?;
        all.more = entries.len() - 1;
        if all.more > 0 {
            all.reason += &format!(". Its deployments have left {} in AWS", count(all.more, "more orphan"));
        }
        if orphans.holds_keys {
            all.reason += &format!(". {}", KEY_OF_UNKNOWN_DATA);
        }
        all.what = in_few_words(entries, &names.short_name(&stack.stack, &first.id));
        all.orphans = Some(orphans);
        Some(all)
    }
}

/// Counts the leftovers of so many `calls`. `listed` has those for which an output has room; each other one can stand for several.
pub fn calls_in_words(calls: usize, listed: &[StuckLeftover]) -> String {
    let leftovers = calls + listed.iter().map(|call| call.more).sum::<usize>();
    let at_least = if calls > listed.len() { "at least " } else { "" };
    format!("{at_least}{}", need_attention(leftovers))
}

/// Returns words such as `2 leftovers need attention`, for a message.
pub(crate) fn need_attention(leftovers: usize) -> String {
    format!("{} {} attention", count(leftovers, "leftover"), if leftovers == 1 { "needs" } else { "need" })
}

pub const KEY_OF_UNKNOWN_DATA: &str = "If you keep data instead, dismiss its key, too, so that no sweep deletes the key";
