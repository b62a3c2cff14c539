//! The refusal of a stack that others need: who needs what, which stacks to tear down first, and the ways out for a person who
//! knows better. No program is offered these, because each of them can break the other stack or leave a resource behind.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cause::refusal::{Used, UsedBy, User};
use ebb_model::request::short_id;
use ebb_model::{ErrorDetail, RequestOption, Result, Run, RunError, RunResult, StackKey, text};

use super::needs::Word;
use super::verdict::{Judge, JudgedUse, Seen};
use crate::needs::between::{Consequence, Relation};

/// A message has 1 KiB, and the ways out are at its end.
const ROOM_OF_A_LIST: usize = 110;
const ROOM_OF_THE_USES: usize = 340;
const CYCLE: &str = "It is in a cycle of stacks that need each other, so none can be deleted first";
const HELD_IN_GOES_WITH: &str = "goesWith has no effect for a stack that is kept or protected";

/// Fails with `ActiveImports` if a neighbour imports from the stack or has a use that refuses it. The error has the ways out.
pub(super) fn refuse_consumers(judge: &Judge<'_>, answers: &[JudgedUse<'_>]) -> Result<()> {
    let (mut uses, mut first, mut has_import) = (BTreeSet::new(), BTreeMap::new(), false);
    let (mut needed, mut unexported) = (BTreeSet::new(), BTreeSet::new());
    let mut used_by = UsedBy::default();
    let mut is_any_named = false;
    for other in judge.seen {
        let name = || judge.name(other);
        let mut own: Vec<String> =
            judge.imports(other).map(|import| format!("{} imports {}", name(), text::display(&import.name))).collect();
        has_import |= !own.is_empty();
        for import in judge.imports(other) {
            used_by.used.push(Used { is_export: true, ..use_of(judge, other, &import.name) });
        }
        let used = |what: &str, by: &str| {
            let by = if by.is_empty() { String::new() } else { format!(" in {}", text::display(by)) };
            format!("{} uses {}{by}", name(), text::display(what))
        };
        let mut by_name = 0;
        // An import alone refuses the stack. People still read the other uses, which a deployment without the import leaves.
        let imports = !own.is_empty();
        let is_refused = |found: &&JudgedUse<'_>| matches!(found.answer, Consequence::Refuse | Consequence::RefuseExported);
        for found in answers.iter().filter(|found| std::ptr::eq(found.other, other)).filter(is_refused) {
            let named_in = found.found.word.as_ref().map(|word| text::display(&word.key));
            used_by.used.push(Used { named_in, ..use_of(judge, other, short_id(&judge.run.stack, found.id)) });
            if imports {
                continue;
            }
            let word = found
                .found
                .word
                .as_ref()
                .map(|Word { name, key }| format!(" (by the name {} in {})", text::display(name), text::display(key)));
            by_name += usize::from(word.is_some());
            own.push(used(short_id(&judge.run.stack, found.id), &found.found.by) + &word.unwrap_or_default());
            needed.insert(found.id);
            unexported.extend((found.answer == Consequence::Refuse).then_some(found.id));
        }
        // A caller may have found the use of an export by itself.
        if let Some((id, by)) = other.overlap.used.as_ref()
            && own.is_empty()
            && judge.relation(other) == Relation::None
        {
            own.push(used(id, by));
            used_by.used.push(use_of(judge, other, id));
        }
        if !own.is_empty() {
            let user = judge.user(other);
            let key = StackKey::new(&other.prefix, &other.stack, other.region.as_ref().unwrap_or(&judge.run.region));
            is_any_named |= judge.run.goes_with(&key);
            // Its nested stacks count, too.
            *first.entry(user).or_insert(true) &= by_name == own.len();
        }
        uses.extend(own);
    }
    if uses.is_empty() {
        return Ok(());
    }
    let first: BTreeSet<User> = first.into_iter().map(|(user, by_name)| User { by_name, ..user }).collect();
    let stacks = |by_name: bool| {
        let names: BTreeSet<String> =
            first.iter().filter(|user| user.by_name == by_name).map(|user| user.stack.clone()).collect();
        (!names.is_empty()).then(|| list(&names, ROOM_OF_A_LIST, ", "))
    };
    let (sure, unsure) = (stacks(false), stacks(true));
    // The sentence about names takes its room from the uses.
    let room = if unsure.is_some() && sure.is_some() { ROOM_OF_THE_USES / 2 } else { ROOM_OF_THE_USES };
    let mut message = format!("other stacks use values of {}: {}", text::display(&judge.run.stack), list(&uses, room, "; "));
    if let Some(stacks) = &sure {
        message += &format!(". Tear down {stacks} first");
    }
    let ids = |ids: &BTreeSet<&str>| {
        list(&ids.iter().map(|id| text::display(short_id(&judge.run.stack, id))).collect(), ROOM_OF_A_LIST, ", ")
    };
    let mut choices = Vec::new();
    if !has_import && !needed.is_empty() {
        let verb = if sure.is_some() { "Or leave" } else { "Leave" };
        message += &format!(". {verb} {} in AWS with retainResources", ids(&needed));
        choices.extend(judge.run.choice_to_retain("To leave what they use in AWS for good", needed.iter().copied()));
        // One that is exported would refuse the same request again.
        if unexported == needed {
            let effect = "To delete what they use, which can break them";
            choices.extend(judge.run.choice_to_confirm(effect, unexported.iter().copied()));
        }
        if !unexported.is_empty() && judge.run.allows(RequestOption::ConfirmResources) {
            message += &format!(", or delete {} anyway with confirmResources", ids(&unexported));
        }
        if is_any_named {
            message += &format!(". {HELD_IN_GOES_WITH}");
            used_by.notes.push(HELD_IN_GOES_WITH.to_owned());
        } else {
            message += ". Name stacks that you tear down right after this one in goesWith";
        }
    }
    if let Some(stacks) = unsure {
        message += &format!(". A name can mean something else: check that before you tear down {stacks}");
    }
    used_by.stacks = Vec::from_iter(first);
    used_by.uses = Vec::from_iter(uses);
    used_by.used.sort();
    used_by.used.dedup();
    used_by.fit();
    Err(RunError { detail: ErrorDetail::UsedBy(Box::new(used_by)), choices, ..RunResult::ActiveImports.because(message) })
}

/// Describes the use of `id` by `other`, which it names with its region and prefix only if these are not both the run's.
fn use_of(judge: &Judge<'_>, other: &Seen, id: &str) -> Used {
    let is_in_same_place = judge.is_here(other) && other.region.as_deref() == Some(judge.run.region.as_str());
    let by = if is_in_same_place { text::display(&other.stack) } else { judge.name(other) };
    Used { by, id: text::display(id), ..Used::default() }
}

/// The `refusal` of a stack in a cycle. It advises one teardown of the stack and the other `members`, because none can be torn
/// down first. The stacks `outside` use the cycle, and have to go before it.
pub fn refusal_of_cycle(mut refusal: RunError, run: &Run, members: Vec<User>, outside: &[User]) -> RunError {
    let ErrorDetail::UsedBy(used_by) = &mut refusal.detail else { return refusal };
    let uses = uses_in_words(run, used_by);
    let names = |stacks: &[User]| list(&stacks.iter().map(|other| text::display(&other.stack)).collect(), ROOM_OF_A_LIST, ", ");
    refusal.message =
        format!("{uses}. {CYCLE}. Tear it down together with {}, in one sweep or one `ebb destroy`", names(&members));
    if !outside.is_empty() {
        refusal.message += &format!(", after {}", names(outside));
    }
    used_by.note(CYCLE);
    used_by.together = members;
    refusal
}

/// The `refusal` of a stack that waits for a cycle which no order tears down. `why` ends with the way out.
pub fn refusal_of_stuck_cycle(mut refusal: RunError, run: &Run, why: &str) -> RunError {
    let ErrorDetail::UsedBy(used_by) = &mut refusal.detail else { return refusal };
    let note = format!("No order deletes these stacks, because {why}");
    refusal.message = format!("{}. {note}", uses_in_words(run, used_by));
    used_by.note(&note);
    used_by.is_stuck = true;
    refusal
}

/// Returns the sentence that says which stacks use which values, with as many uses as fit.
fn uses_in_words(run: &Run, used_by: &UsedBy) -> String {
    let uses = list(&used_by.uses.iter().cloned().collect(), ROOM_OF_THE_USES, "; ");
    format!("other stacks use values of {}: {uses}", text::display(&run.stack))
}

/// Joins as many names as fit into `room` bytes, and at least one.
fn list(names: &BTreeSet<String>, room: usize, separator: &str) -> String {
    let lengths = names.iter().scan(0, |length, name| {
        *length += name.len() + separator.len();
        Some(*length)
    });
    text::first(&Vec::from_iter(names.iter().cloned()), lengths.take_while(|length| *length <= room).count().max(1), separator)
}
