//! The plan for the leftovers of one stack, without `--verbose`. It has a line for what is lost and one for what stays, unless a
//! leftover needs more words than its name.

use ebb_engine::leftovers::noun;
use ebb_engine::plan::{Affected, EffectKind};
use ebb_model::Request;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::text::{count, it_or_them};
use ebb_render::command::{Ebb, Verb};
use ebb_render::view::said;

use super::effects::{self, Detail, Part};
use super::{StackPlan, known_as, place, types};
use crate::problems;
use crate::screen::{Screen, Tone};

/// Prints the short plan for a stack's leftovers, and the command that would delete those that stay.
pub(crate) fn print(plan: &StackPlan, request: &Request, ebb: &Ebb, screen: &Screen) {
    let plans = std::slice::from_ref(plan);
    let lost = affected(plan, Part::Lost);
    let staying = affected(plan, Part::Stays);
    screen.title(&format!("Plan for the leftovers of {}", plan.label), &place(plans));
    if plan.deleted().any(|one| lost.iter().all(|named| named.id != one.id)) {
        types::print(plan, screen);
    }
    effects::print_others(plans, Detail::OneStack, screen);
    problems::print_groups(&plan.view.problems, screen);
    screen.gap();
    for warning in plan.view.warnings.iter().filter(|warning| !plan.is_about_confirmation(warning)) {
        screen.warn(warning);
    }
    screen.gap();
    if is_plain(plan, Part::Lost) && lost.iter().all(|one| one.why.is_none()) {
        print_names(&screen.paint(Tone::Note, "Lost for good: "), &lost, plan, screen);
        for keys in plan.effects.iter().filter(|group| group.kind == EffectKind::KeyDeleted) {
            screen.text("  ", said(&keys.what));
        }
    } else {
        effects::print_what_is_lost(plans, Detail::OneStack, screen);
    }
    effects::print_overridden(plans, Detail::OneStack, screen);
    let options: Vec<&str> = staying.iter().filter_map(|one| one.option.as_deref()).collect();
    if is_plain(plan, Part::Stays) && options.len() == staying.len() {
        print_names(&screen.paint(Tone::Strong, "Stays in AWS:  "), &staying, plan, screen);
    } else {
        effects::print_what_stays(plans, Detail::OneStack, screen);
    }
    offer(&options, staying.len(), request, ebb, screen);
}

/// Returns the resources that the effects in this part of the plan name.
fn affected(plan: &StackPlan, part: Part) -> Vec<&Affected> {
    plan.effects.iter().filter(|group| Part::for_effect(group.kind) == part).flat_map(|group| &group.resources).collect()
}

/// Whether the plan names all resources of the part, and is about these themselves.
fn is_plain(plan: &StackPlan, part: Part) -> bool {
    use EffectKind::{DataLost, Emptied, KeyDeleted, Retained, SecretLost};
    let mut groups = plan.effects.iter().filter(|group| Part::for_effect(group.kind) == part);
    groups.all(|group| {
        group.count == group.resources.len() && matches!(group.kind, DataLost | Emptied | KeyDeleted | Retained | SecretLost)
    })
}

/// Prints `lead` and the resources in one line, as in `table Orders, 2 log groups`. Prints nothing if there are none.
fn print_names(lead: &str, all: &[&Affected], plan: &StackPlan, screen: &Screen) {
    let mut names = Vec::new();
    let mut logs = 0;
    for one in plan.resources.iter().filter(|one| all.iter().any(|affected| affected.id == one.id)) {
        if one.resource_type == LOG_GROUP {
            logs += 1;
            continue;
        }
        let name = plan.names.short_name(&plan.stack, &one.id);
        let has_namesake =
            plan.resources.iter().any(|other| other.id != one.id && plan.names.short_name(&plan.stack, &other.id) == name);
        let name = if has_namesake { known_as(one, &plan.stack, &plan.names) } else { name };
        names.push(format!("{} {name}", noun(&one.resource_type)));
    }
    if logs > 0 {
        names.push(count(logs, "log group"));
    }
    if !names.is_empty() {
        screen.text(lead, names.join(", "));
    }
}

/// Prints the command that would delete the staying leftovers, too. `options` has an item for each of the `staying` leftovers
/// that an option would delete.
fn offer(options: &[&str], staying: usize, request: &Request, ebb: &Ebb, screen: &Screen) {
    let mut request = request.clone();
    request.options.switch_on_fields(options);
    request.options.delete_data |= request.options.delete_retained;
    let which = if options.len() == staying { it_or_them(staying).to_owned() } else { format!("{} of them", options.len()) };
    let next = ebb.advise(&format!("To delete {which}, too"), Verb::Destroy.with_options(&request), &request);
    if !options.is_empty()
        && let Some(next) = next
    {
        screen.command(&next.effect, &next.command);
    }
}
