//! Prints the effects of a teardown: those that its plan foresees, or the final snapshots that it has left.

use ebb_core::base::page::sentence;
use ebb_core::base::text;
use ebb_core::request::{label, short_id};
use ebb_core::teardown::effects::{Affected, EffectGroup};

use crate::advice::with_flags;
use crate::screen::{Screen, Tone};

/// How many resources with the same harmless effect are named without `--verbose`.
const MAX_NAMES: usize = 8;

pub(super) fn group(heading: &str, group: &EffectGroup, stack: &str, screen: &Screen) {
    screen.heading(if group.kind.is_harmful() { Tone::Note } else { Tone::Strong }, text::display(heading));
    let most = if group.kind.is_harmful() || screen.is_verbose { usize::MAX } else { MAX_NAMES };
    for (why, resources) in by_explanation(&group.resources) {
        resources.iter().take(most).for_each(|affected| screen.line(format!("  {}", named(affected, stack, screen))));
        if resources.len() > most {
            screen.line(format!("  and {} more, which --verbose lists", resources.len() - most));
        }
        why.into_iter().for_each(|why| screen.text("    ", sentence(&with_flags(&why))));
    }
    if group.count > group.resources.len() {
        screen.line(format!("  and {} more, which the report lists", group.count - group.resources.len()));
    }
}

/// Those without an explanation are last, so that none seems to have that of the next ones.
fn by_explanation(resources: &[Affected]) -> Vec<(Option<String>, Vec<&Affected>)> {
    let mut groups: Vec<(Option<String>, Vec<&Affected>)> = Vec::new();
    for affected in resources {
        let why = affected.explanation();
        match groups.iter_mut().find(|(other, _)| *other == why) {
            Some((_, same)) => same.push(affected),
            None => groups.push((why, vec![affected])),
        }
    }
    groups.sort_by_key(|(why, _)| why.is_none());
    groups
}

fn named(affected: &Affected, stack: &str, screen: &Screen) -> String {
    let name = affected.name.iter().map(|name| screen.paint(Tone::Soft, format!(": {}", text::display(name))));
    // `--confirm-resource` takes the whole ID of a leftover.
    let id = (screen.is_verbose && label::is_leftover(&affected.id))
        .then(|| format!(" (ID {})", text::display(short_id(stack, &affected.id))));
    [label::resource(stack, &affected.id, affected.construct_path.as_deref())].into_iter().chain(name).chain(id).collect()
}
