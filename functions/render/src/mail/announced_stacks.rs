//! The stacks in the mail of a notice. Those that use each other have one block, and one `ebb keep`. Each has its own `ebb save`.

use std::collections::{BTreeMap, BTreeSet};

use ebb_api::objection::MAX_STACKS;
use ebb_engine::stack_order;
use ebb_model::time::words::day_and_time;
use ebb_model::{Instant, text};

use super::Announced;
use super::body::filled;
use crate::advice::sweep::{Commands, Which};

/// How many stacks an announcement names, and how many of its blocks have their lost data, their `ebb keep` (`commands`) and their
/// `ebb save` (`saves`).
#[derive(Clone, Copy)]
pub(super) struct Room {
    pub(super) names: usize,
    pub(super) losses: usize,
    pub(super) commands: usize,
    pub(super) saves: usize,
}

/// The first `room.names` of the `stacks`, below a heading for each place.
pub(super) fn list(stacks: &[Announced], room: Room, commands: &Commands, until: Instant) -> String {
    let blocks = blocks(&stacks[..room.names]);
    let mut lines = Vec::new();
    let mut last_heading = String::new();
    for (n, block) in blocks.iter().enumerate() {
        let heading = format!("\nIn {}, account {}:", text::display(&block[0].chosen.region), block[0].account);
        if heading != last_heading {
            lines.push(heading.clone());
            last_heading = heading;
        }
        lines.push(format!("\n{}", names(block)));
        for one in block {
            if let Some(at) = one.earlier {
                lines.push(format!(
                    "  Another sweep deletes {} from {} UTC.",
                    text::display(&one.chosen.stack),
                    day_and_time(at)
                ));
            }
        }
        if n < room.losses {
            lines.extend(lost(block));
        }
        if n < room.commands {
            lines.extend(block.chunks(MAX_STACKS).filter_map(|part| keep(part, commands, until)));
        }
        if n < room.saves {
            for one in block {
                lines.extend(commands.retain(which(one), &one.chosen.to_save).iter().map(|command| format!("  {command}")));
            }
        }
    }
    if room.names < stacks.len() {
        lines.push(format!("\nand {} more", stacks.len() - room.names));
    }
    if blocks.iter().skip(room.losses).any(|block| lost(block).is_some()) {
        lines.push("\nMore data is lost than this mail has room for. `ebb plan` shows it for each stack.".to_owned());
    }
    if room.commands < blocks.len() || room.names < stacks.len() {
        let rest = "`ebb list` shows the stacks, and `ebb keep` takes each of them as above.";
        lines.push(format!("\nThis mail has no room for every command. {rest}"));
    }
    if blocks.iter().skip(room.saves).flatten().any(|one| !one.chosen.to_save.is_empty()) {
        lines.push("\nWhere `ebb save` is missing, write it with the stack, the data, and the flags after `--for`.".to_owned());
    }
    lines.join("\n")
}

/// Groups the stacks that use each other, and sorts the groups of each location by region and name. One command can only name
/// stacks of one location and one region.
fn blocks(stacks: &[Announced]) -> Vec<Vec<&Announced>> {
    let mut all = Vec::new();
    for in_location in stacks.chunk_by(|one, next| one.account == next.account && one.location == next.location) {
        // The sweep's own groups also join stacks that only share a resource.
        let mut ties: Vec<Vec<usize>> = Vec::new();
        for Announced { chosen, .. } in in_location {
            ties.push(chosen.after.iter().chain(&chosen.goes_with).copied().filter(|n| *n < in_location.len()).collect());
        }
        let mut blocks: BTreeMap<(&str, usize), Vec<&Announced>> = BTreeMap::new();
        for (one, group) in in_location.iter().zip(stack_order::groups(&ties)) {
            blocks.entry((one.chosen.region.as_str(), group)).or_default().push(one);
        }
        let mut blocks: Vec<Vec<&Announced>> = blocks.into_values().collect();
        for block in &mut blocks {
            block.sort_by_key(|one| &one.chosen.stack);
        }
        blocks.sort_by_key(|block| (&block[0].chosen.region, &block[0].chosen.stack));
        all.extend(blocks);
    }
    all
}

/// Returns the wrapped line with the stacks of a block, and their owners in brackets.
fn names(block: &[&Announced]) -> String {
    let stacks: Vec<String> = block.iter().map(|one| text::display(&one.chosen.stack)).collect();
    let owners: BTreeSet<&str> = block.iter().filter_map(|one| one.chosen.owner.as_deref()).collect();
    let mut line = stacks.join(", ");
    if !owners.is_empty() {
        line += &format!(" ({})", Vec::from_iter(owners).join(", "));
    }
    filled("", &line)
}

/// Returns the wrapped line that names the data which a block loses, or `None` if it loses none.
fn lost(block: &[&Announced]) -> Option<String> {
    let mut all: Vec<&str> = Vec::new();
    for Announced { chosen, .. } in block {
        let names = if chosen.losses.is_empty() { &chosen.lost_data } else { &chosen.losses };
        all.extend(names.iter().map(String::as_str));
    }
    (!all.is_empty()).then(|| filled("  ", &format!("Lost for good: {}", all.join(", "))))
}

/// Returns the indented `ebb keep` for all stacks of a block, or `None` if it cannot be printed.
fn keep(block: &[&Announced], commands: &Commands, until: Instant) -> Option<String> {
    let (first, others) = block.split_first()?;
    let others: Vec<&str> = others.iter().map(|one| one.chosen.stack.as_str()).collect();
    Some(format!("  {}", commands.keep_with(which(first), &others, until)?))
}

fn which(one: &Announced) -> Which<'_> {
    Which { stack: &one.chosen.stack, region: &one.chosen.region, account: &one.account, location: one.location }
}
