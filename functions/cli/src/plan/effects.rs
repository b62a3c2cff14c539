//! Prints the effects of teardowns: those that their plans foresee, or the final snapshots that one has left.

use std::collections::BTreeMap;

use ebb_engine::plan::{Affected, EffectGroup, EffectKind};
use ebb_model::message::with_short_names;
use ebb_model::request::{label, short_id};
use ebb_model::text::count;
use ebb_model::{RequestOption, Scope, text};
use ebb_render::view::said;

use super::StackPlan;
use crate::screen::{Screen, Tone};
use crate::table::{self, Line};

/// How many resources with the same harmless effect are named without `--verbose`.
const MAX_NAMES: usize = 8;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    OneStack,
    /// One stack with `--verbose`.
    All,
    /// Each line names its stack, and only harmful effects are explained.
    Overview,
    /// A sweep with `--verbose`.
    WholeOverview,
}

impl Detail {
    /// Says whether everything is shown, as with `--verbose`.
    fn is_whole(self) -> bool {
        matches!(self, Detail::All | Detail::WholeOverview)
    }
}

/// Where a plan has an effect.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Other,
    Stays,
    Lost,
    /// Right below what is lost.
    Overridden,
}

impl Part {
    pub(super) fn for_effect(kind: EffectKind) -> Part {
        match kind {
            EffectKind::Retained | EffectKind::Orphan | EffectKind::LogGroupStays => Part::Stays,
            EffectKind::LogGroupDeleted => Part::Lost,
            EffectKind::ChoiceOverridden => Part::Overridden,
            _ if kind.loses_data() => Part::Lost,
            _ => Part::Other,
        }
    }
}

/// An effect of the teardown of one stack.
#[derive(Clone, Copy)]
struct StackEffect<'a> {
    plan: &'a StackPlan,
    group: &'a EffectGroup,
}

/// Prints the effects that are not about what stays, what is lost, or an overridden choice.
pub(crate) fn print_others(plans: &[StackPlan], detail: Detail, screen: &Screen) {
    print_by_kind(&effects(plans, Part::Other), detail, screen);
}

pub(super) fn print_what_stays(plans: &[StackPlan], detail: Detail, screen: &Screen) {
    print_part("Stays in AWS", &effects(plans, Part::Stays), detail, screen);
}

pub(super) fn print_what_is_lost(plans: &[StackPlan], detail: Detail, screen: &Screen) {
    print_part("Lost for good", &effects(plans, Part::Lost), detail, screen);
}

/// Prints the hint about `ebb save` if data is lost. Logs alone are not worth the line, and whoever overrides a choice knows the
/// command.
pub(super) fn print_how_to_save(plans: &[StackPlan], screen: &Screen) {
    let has_data = |effect: &StackEffect<'_>| effect.group.resources.iter().any(|one| !is_log_group(effect.group.kind, one));
    if effects(plans, Part::Lost).iter().any(has_data) && effects(plans, Part::Overridden).is_empty() {
        screen.text("", screen.paint(Tone::Soft, "Before a teardown, `ebb save` saves the data that you name."));
    }
}

/// Prints the resources whose saving or dismissal the request overrides, and for one stack the warnings about that.
pub(super) fn print_overridden(plans: &[StackPlan], detail: Detail, screen: &Screen) {
    print_by_kind(&effects(plans, Part::Overridden), detail, screen);
    if !matches!(detail, Detail::OneStack | Detail::All) {
        return;
    }
    for plan in plans {
        for warning in plan.view.warnings.iter().filter(|warning| plan.is_about_confirmation(warning)) {
            screen.warn(warning);
        }
    }
}

/// Whether the effect is about the log group that AWS makes when the resource first writes. It may not exist.
fn is_of_implicit_log_group(kind: EffectKind) -> bool {
    matches!(kind, EffectKind::LogGroupStays | EffectKind::LogGroupDeleted)
}

fn is_log_group(kind: EffectKind, affected: &Affected) -> bool {
    is_of_implicit_log_group(kind) || affected.resource_type.as_deref() == Some("AWS::Logs::LogGroup")
}

/// Returns the plans' effects that belong into this part and have any resource.
fn effects(plans: &[StackPlan], part: Part) -> Vec<StackEffect<'_>> {
    let mut effects = Vec::new();
    for plan in plans {
        for group in plan.effects.iter().filter(|group| group.count > 0 && Part::for_effect(group.kind) == part) {
            effects.push(StackEffect { plan, group });
        }
    }
    effects
}

/// Prints the effects under `heading`, or with `--verbose` under a heading for each kind.
fn print_part(heading: &str, effects: &[StackEffect<'_>], detail: Detail, screen: &Screen) {
    if detail.is_whole() {
        print_by_kind(effects, detail, screen);
    } else if !effects.is_empty() {
        print_section(heading, effects, detail, screen);
    }
}

/// Prints a section for each kind of effect, with its own words as the heading.
fn print_by_kind(effects: &[StackEffect<'_>], detail: Detail, screen: &Screen) {
    let mut kinds: BTreeMap<(EffectKind, &str), Vec<StackEffect<'_>>> = BTreeMap::new();
    for effect in effects {
        kinds.entry((effect.group.kind, effect.group.what.as_str())).or_default().push(*effect);
    }
    for ((_, what), same) in kinds {
        print_section(&text::display(what), &same, detail, screen);
    }
}

/// Prints the heading, and the resources of these effects with their explanations. Log groups may only be counted.
fn print_section(heading: &str, effects: &[StackEffect<'_>], detail: Detail, screen: &Screen) {
    let is_harmful = effects.iter().any(|effect| effect.group.kind.is_harmful());
    let mut explained: Vec<(Option<String>, Vec<Line>)> = Vec::new();
    let mut log_groups: Vec<&Affected> = Vec::new();
    for effect in effects {
        for affected in &effect.group.resources {
            if effect.only_counts(affected, detail) {
                if affected.name.is_none() || log_groups.iter().all(|counted| counted.name != affected.name) {
                    log_groups.push(affected);
                }
                continue;
            }
            let why = effect.explanation(affected, detail);
            let line = effect.line(affected, detail, screen);
            match explained.iter_mut().find(|(other, _)| *other == why) {
                Some((_, same)) => same.push(line),
                None => explained.push((why, vec![line])),
            }
        }
    }
    let lines = with_explanations(explained, if is_harmful || detail.is_whole() { usize::MAX } else { MAX_NAMES });
    screen.gap();
    screen.text("", screen.paint(if is_harmful { Tone::Note } else { Tone::Strong }, heading));
    table::print_lines("  ", &lines, screen);
    if !log_groups.is_empty() {
        let and = if lines.is_empty() { "" } else { "and " };
        let up_to = if effects.iter().any(|effect| is_of_implicit_log_group(effect.group.kind)) { "up to " } else { "" };
        let offered = log_groups.iter().filter(|one| one.option.as_deref() == Some(RequestOption::DeleteLogs.field())).count();
        let offer = if offered > 0 { format!(" (--delete-logs would delete {offered})") } else { String::new() };
        screen.text("  ", format!("{and}{up_to}{}{offer}", count(log_groups.len(), "log group")));
    }
    let unlisted: usize = effects.iter().map(|effect| effect.group.count.saturating_sub(effect.group.resources.len())).sum();
    if unlisted > 0 {
        screen.line(format!("  and {unlisted} more, which the report lists"));
    }
}

/// Joins the groups of lines, each cut to `most`. An explanation follows the last of its resources. Those without one are last,
/// so that none seems to have that of the next ones.
fn with_explanations(mut explained: Vec<(Option<String>, Vec<Line>)>, most: usize) -> Vec<Line> {
    explained.sort_by_key(|(why, _)| why.is_none());
    let mut all = Vec::new();
    for (why, mut lines) in explained {
        if lines.len() > most {
            let more = format!("and {} more, which --verbose lists", lines.len() - most);
            lines.truncate(most);
            lines.push(Line { cells: Vec::new(), words: vec![more], below: Vec::new() });
        }
        if let Some(last) = lines.last_mut() {
            last.below.extend(why);
        }
        all.extend(lines);
    }
    all
}

impl StackEffect<'_> {
    /// Says whether the resource is a log group that the plan counts instead of naming it. Log groups would hide the data. But
    /// they are often all that a run for leftovers is about.
    fn only_counts(self, affected: &Affected, detail: Detail) -> bool {
        let kind = self.group.kind;
        let is_asked_for = detail.is_whole() || detail == Detail::OneStack && self.plan.scope == Scope::Leftovers;
        !is_asked_for && matches!(Part::for_effect(kind), Part::Stays | Part::Lost) && is_log_group(kind, affected)
    }

    /// Returns the sentence below an affected resource, or `None` if it has none at this detail.
    fn explanation(self, affected: &Affected, detail: Detail) -> Option<String> {
        match self.group.kind {
            kind if !kind.is_harmful() && detail == Detail::Overview => None,
            // Only the installation knows the waiting period.
            EffectKind::KeyDeleted if !detail.is_whole() => Some(said(&self.group.what)),
            _ => affected.explanation().map(|why| with_short_names(&said(&why), &self.plan.stack, &self.plan.names)),
        }
    }

    /// Returns the line of an affected resource: its name, its type and its name in AWS, in an overview after its stack.
    fn line(self, affected: &Affected, detail: Detail, screen: &Screen) -> Line {
        let stack = self.plan.stack.as_str();
        let mut cells = Vec::new();
        if matches!(detail, Detail::Overview | Detail::WholeOverview) {
            cells.push(self.plan.label.clone());
        }
        let mut what = text::display(label::short_type(affected.resource_type.as_deref().unwrap_or_default()));
        if detail.is_whole() {
            cells.push(label::resource(stack, &affected.id, affected.construct_path.as_deref()));
        } else {
            cells.push(self.plan.names.short_name(stack, &affected.id));
            if !what.is_empty() {
                what += in_short(self.group.kind, &what);
            }
        }
        let name_in_aws = affected.name.as_deref().filter(|name| !name.is_empty());
        if name_in_aws.is_some() && !what.is_empty() {
            what.push(':');
        }
        let mut words: Vec<String> = what.split_whitespace().map(str::to_owned).collect();
        // The name of a blocker can be a phrase.
        let name_in_aws = text::display(name_in_aws.unwrap_or_default());
        words.extend(name_in_aws.split_whitespace().map(|word| screen.paint(Tone::Soft, word)));
        // `--confirm-resource` takes the whole ID of a leftover.
        if detail.is_whole() && label::is_leftover(&affected.id) {
            words.push(format!("(ID {})", text::display(short_id(stack, &affected.id))));
        }
        Line { cells, words, below: Vec::new() }
    }
}

/// What follows the type, under a heading that several kinds share.
fn in_short(kind: EffectKind, short_type: &str) -> &'static str {
    match kind {
        EffectKind::Emptied if short_type == "Custom::CDKBucketDeployment" => ", with every file in its folder",
        EffectKind::Emptied if short_type == "S3::Bucket" => ", with its objects",
        EffectKind::DataLost | EffectKind::Emptied => ", with its contents",
        EffectKind::MayBeEmptied => ", if a custom resource empties it",
        EffectKind::BlockerDataLost => ", with the data of what blocks it",
        EffectKind::Orphan => ", of an earlier deployment",
        _ => "",
    }
}
