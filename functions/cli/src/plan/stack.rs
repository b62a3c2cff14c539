//! What the command knows of the plan of one stack.

use std::collections::{BTreeMap, BTreeSet};

use ebb_api::progress::ResourceProgress;
use ebb_engine::plan::{EffectGroup, EffectKind};
use ebb_engine::{RunOutput, Status};
use ebb_model::cause::warning::WarningKind;
use ebb_model::cdkd::cloudformation_id::is_whole_address;
use ebb_model::request::label;
use ebb_model::request::label::{Named, ShortNames};
use ebb_model::{Scope, text};
use ebb_render::view::{Places, ResultView};

#[derive(Clone, Default)]
pub(crate) struct StackPlan {
    pub(crate) stack: String,
    /// The stack's name for people, with as much of its place as tells it from the others.
    pub(crate) label: String,
    pub(crate) region: String,
    pub(crate) account: String,
    pub(crate) scope: Scope,
    /// Empty if the command could not read the record of the dry run.
    pub(crate) resources: Vec<ResourceProgress>,
    /// Whether an overview counts one of its resources for an earlier stack, which records that, too.
    pub(crate) has_repeats: bool,
    /// The limit of the deletes, for a plan without `resources`.
    pub(crate) most_deletes: usize,
    pub(crate) effects: Vec<EffectGroup>,
    pub(crate) names: ShortNames,
    pub(crate) seconds: Option<u64>,
    pub(crate) view: ResultView,
    /// Whether its request has `confirmResources`.
    pub(crate) confirms: bool,
    /// By the warnings of the view.
    pub(crate) kinds_of_warnings: BTreeMap<String, WarningKind>,
}

impl StackPlan {
    /// Whether the warning can tell of a need or a grant that a confirmation overrides. It then stands beside what is lost.
    pub(super) fn is_about_confirmation(&self, warning: &str) -> bool {
        self.confirms && self.kinds_of_warnings.get(warning).is_some_and(|kind| kind.is_vital())
    }

    /// Makes the plan from the output of a dry run alone, which has only the first resources of each effect.
    pub(crate) fn from_output(output: &RunOutput, view: ResultView) -> StackPlan {
        let found = output.plan.clone().unwrap_or_default();
        let gone = count_of(&output.effects, EffectKind::Gone);
        let effects = output.effects.clone();
        // The view has the warnings of the output, in the same order.
        let kinds_of_warnings = view.warnings.iter().cloned().zip(output.warnings.iter().map(|warning| warning.kind)).collect();
        StackPlan {
            stack: view.name.clone(),
            label: view.name.clone(),
            region: output.region.clone().unwrap_or_default(),
            account: output.account.clone().unwrap_or_default(),
            most_deletes: found.resources.saturating_sub(gone + count_of(&effects, EffectKind::Retained)),
            effects,
            names: output.short_names.clone(),
            seconds: found.longest_path_seconds,
            kinds_of_warnings,
            view,
            ..StackPlan::default()
        }
    }

    /// Adds what the record of the dry run has.
    pub(crate) fn with_record(mut self, resources: &[ResourceProgress], effects: &[EffectGroup]) -> StackPlan {
        if !resources.is_empty() {
            self.resources = resources.to_vec();
            // The output has only some names of this stack, but also those of other stacks' resources.
            self.names.retain(|id, _| !resources.iter().any(|one| label::logical_id(&self.stack, &one.id) == id));
            self.names.include(&short_names(&self.stack, resources));
        }
        if !effects.is_empty() {
            self.effects = effects.to_vec();
        }
        self
    }

    /// Returns the resources that the teardown would delete.
    pub(super) fn deleted(&self) -> impl Iterator<Item = &ResourceProgress> {
        self.resources.iter().filter(|one| is_deleted(one))
    }

    /// Counts the resources that the teardown would delete, or returns `None` if they are not known.
    pub(super) fn deletes(&self) -> Option<usize> {
        (!self.resources.is_empty() || self.most_deletes == 0).then(|| self.deleted().count())
    }

    /// Counts the resources that the teardown would retain.
    pub(crate) fn retains(&self) -> usize {
        count_of(&self.effects, EffectKind::Retained)
    }

    /// Returns the account, region, type and physical ID, which are equal in all stacks that record the resource. `None` if it
    /// has no physical ID.
    fn identity<'a>(&'a self, resource: &'a ResourceProgress) -> Option<[&'a str; 4]> {
        let physical_id = resource.physical_id.as_deref().filter(|id| !id.is_empty())?;
        Some([self.account.as_str(), self.region.as_str(), resource.resource_type.as_str(), physical_id])
    }
}

/// Says whether the teardown would delete the resource.
fn is_deleted(resource: &ResourceProgress) -> bool {
    resource.status == Status::Waiting && !resource.is_guarded
}

/// Counts the resources that have an effect of this kind.
fn count_of(effects: &[EffectGroup], kind: EffectKind) -> usize {
    effects.iter().filter(|group| group.kind == kind).map(|group| group.count).sum()
}

/// The plans as parts of one. Of two stacks that record a resource, the first retains it and the last deletes it, so neither it nor
/// its parts stay. If several plan to delete it, as the members of a cycle do, or to retain it, it counts only for the first of them.
pub(super) fn together(plans: &[StackPlan]) -> Vec<StackPlan> {
    let places = Places::among(plans.iter().map(|plan| [plan.region.as_str(), plan.account.as_str()]));
    let mut deleted = BTreeSet::new();
    for plan in plans {
        deleted.extend(plan.deleted().filter_map(|one| plan.identity(one)));
    }
    let (mut parts, mut counted) = (Vec::new(), BTreeSet::new());
    for plan in plans {
        let going = plan.resources.iter().filter(|one| plan.identity(one).is_some_and(|identity| deleted.contains(&identity)));
        let mut going: BTreeSet<&str> = going.map(|one| one.id.as_str()).collect();
        let mut repeated = BTreeSet::new();
        for one in &plan.resources {
            if one.part_of.as_deref().is_some_and(|whole| going.contains(whole)) {
                going.insert(&one.id);
            }
            let is_retained = one.status == Status::Retained;
            let is_counted = (is_retained || is_deleted(one)) && is_whole_address(&one.resource_type);
            if is_counted && plan.identity(one).is_some_and(|identity| !counted.insert((identity, is_retained))) {
                repeated.insert(one.id.as_str());
            }
        }
        let mut part = plan.clone();
        part.label = text::display(&format!("{}{}", plan.stack, places.suffix(&plan.region, &plan.account)));
        part.has_repeats = !repeated.is_empty();
        part.resources.retain(|one| !repeated.contains(one.id.as_str()));
        for group in &mut part.effects {
            let is_retained = group.kind == EffectKind::Retained;
            let unlisted = group.count.saturating_sub(group.resources.len());
            group.resources.retain(|one| !(repeated.contains(one.id.as_str()) || is_retained && going.contains(one.id.as_str())));
            group.count = group.resources.len() + unlisted;
        }
        parts.push(part);
    }
    parts
}

/// Returns the short name of each resource. `resources` have to be all of a run.
pub(crate) fn short_names(stack: &str, resources: &[ResourceProgress]) -> ShortNames {
    ShortNames::among(stack, resources.iter().map(|one| Named::new(&one.id, one.construct_path.as_deref())))
}

/// Returns the short name of a resource. Two lives of a stack leave resources with the same path, so the plan of leftovers adds
/// their names in AWS.
pub(crate) fn known_as(resource: &ResourceProgress, stack: &str, names: &ShortNames) -> String {
    let name = names.short_name(stack, &resource.id);
    match resource.physical_id.as_deref() {
        Some(in_aws) if !in_aws.is_empty() && label::is_leftover(&resource.id) => format!("{name} ({})", text::display(in_aws)),
        _ => name,
    }
}
