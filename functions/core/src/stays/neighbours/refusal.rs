//! The refusal of a stack that others need: who needs what, which stacks go first, and the ways out for a person who knows better.
//! No program is offered these, because each of them can break the other stack or leave a resource behind.

use std::collections::BTreeSet;

use super::verdict::{Answered, Judge};
use crate::base::text;
use crate::request::short_id;
use crate::stays::rule::between::{Answer, Relation};
use crate::{Result, RunResult, root_of};

/// A message has 1 KiB, and the ways out are at its end.
const ROOM_OF_A_LIST: usize = 110;
const ROOM_OF_THE_USES: usize = 340;

pub(super) fn refuse_consumers(judge: &Judge<'_>, answers: &[Answered<'_>]) -> Result<()> {
    let (mut uses, mut first, mut has_import) = (BTreeSet::new(), BTreeSet::new(), false);
    let (mut needed, mut unexported) = (BTreeSet::new(), BTreeSet::new());
    for other in judge.seen {
        let name = || judge.name(other);
        let mut own: Vec<String> =
            judge.imports(other).map(|import| format!("{} imports {}", name(), text::display(&import.name))).collect();
        has_import |= !own.is_empty();
        let used = |what: &str, by: &str| {
            let by = if by.is_empty() { String::new() } else { format!(" in {}", text::display(by)) };
            format!("{} uses {}{by}", name(), text::display(what))
        };
        if own.is_empty() {
            let is_refused = |found: &&Answered<'_>| matches!(found.answer, Answer::Refuse | Answer::RefuseExported);
            for found in answers.iter().filter(|found| std::ptr::eq(found.other, other)).filter(is_refused) {
                let id = short_id(&judge.run.stack, found.id);
                own.push(used(id, &found.found.by));
                needed.insert(text::display(id));
                unexported.extend((found.answer == Answer::Refuse).then(|| text::display(id)));
            }
        }
        // A caller may have found the use of an export by itself.
        let unexplained = other.overlap.used.as_ref().filter(|_| own.is_empty() && judge.relation(other) == Relation::None);
        own.extend(unexplained.map(|(id, by)| used(id, by)));
        first.extend((!own.is_empty()).then(|| text::display(root_of(&other.stack))));
        uses.extend(own);
    }
    if uses.is_empty() {
        return Ok(());
    }
    let (stack, first) = (text::display(&judge.run.stack), list(&first, ROOM_OF_A_LIST, ", "));
    let mut message =
        format!("other stacks use values of {stack}: {}. Tear down {first} first", list(&uses, ROOM_OF_THE_USES, "; "));
    if !has_import && !needed.is_empty() {
        message += &format!(". Or leave {} in AWS with retainResources", list(&needed, ROOM_OF_A_LIST, ", "));
        if !unexported.is_empty() && judge.run.may_offer("confirmResources") {
            message += &format!(", or delete {} anyway with confirmResources", list(&unexported, ROOM_OF_A_LIST, ", "));
        }
        if judge.run.may_offer("goesWith") {
            message += ". Name stacks that you tear down right after this one in goesWith";
        }
    }
    Err(RunResult::ActiveImports.because(message))
}

/// As many as fit into `room` bytes, and at least one.
fn list(names: &BTreeSet<String>, room: usize, separator: &str) -> String {
    let lengths = names.iter().scan(0, |length, name| {
        *length += name.len() + separator.len();
        Some(*length)
    });
    text::first(&Vec::from_iter(names.iter().cloned()), lengths.take_while(|length| *length <= room).count().max(1), separator)
}
