//! Whether a stack is protected. The list of stacks, the installer and the teardown all ask here. Every state of the stack's tree
//! counts, also that of a nested stack which would stay. Only a state that cannot be read says nothing.
//!
//! For example, `Shop` has a retained nested stack with a table, and `DenyTypes` is `AWS::DynamoDB::*`. The teardown would not
//! delete that table, but `Shop` is protected all the same.

use ebb_model::cdkd::state::termination_protected;
use ebb_model::id::nesting;
use ebb_model::text::glob;
use ebb_model::text::near_miss::just_misses;
use ebb_model::{Result, RunError, StackRef, StateDoc};

use super::{Guardrails, denied_stack, denied_type, matching, names, shown, tagged, too_many};
use crate::StateSummary;

/// Why no plain teardown deletes a stack.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub enum Protection {
    #[display("DenyStacks")]
    DenyStacks,
    #[display("the tag {_0}")]
    Tag(String),
    #[display("terminationProtection")]
    TerminationProtection,
    #[display("AllowStacks")]
    AllowStacks,
    #[display("AllowedRegions")]
    AllowedRegions,
    #[display("DenyTypes ({_0})")]
    DenyTypes(String),
    #[display("MaxResources")]
    MaxResources,
    /// The logical ID of a resource for which [`Guardrails::self_protection`] has a reason. Only the whole state tells that.
    #[display("its resource {_0}, which Ebb needs to run")]
    OwnResource(String),
}

/// What the guardrails look at in one state.
struct Facts<'a> {
    stack: &'a str,
    /// The earlier name of a retained nested stack that is a stack of its own now. The guardrails on names apply to both.
    detached_from: Option<String>,
    protect_tag: Option<OnResource>,
    denied_type: Option<OnResource>,
    resources: usize,
    has_termination_protection: bool,
}

/// A tag or a type. The index does not say which resource has it.
struct OnResource {
    name: String,
    logical_id: Option<String>,
}

/// What protects a stack, and how its teardown says that.
struct Finding {
    protection: Protection,
    refusal: RunError,
}

fn earlier_names<'a>(tree: &'a [Facts<'_>]) -> impl Iterator<Item = &'a str> {
    tree.iter().filter_map(|state| state.detached_from.as_deref())
}

impl Facts<'_> {
    /// The resource for a message about the stack `asked`.
    fn resource(&self, found: &OnResource, asked: &str) -> String {
        let id = shown(found.logical_id.as_deref().unwrap_or("a resource"));
        if self.stack == asked { id } else { format!("{id} of {}", shown(self.stack)) }
    }
}

impl Guardrails {
    /// Returns how somebody has protected a stack, by `DenyStacks`, a tag or `terminationProtection`, or `None` if nobody has.
    pub fn protection(&self, stack: &str, state: &StateSummary) -> Option<Protection> {
        self.marked(stack, &[self.facts_in_summary(stack, state)]).map(|found| found.protection)
    }

    /// The first guardrail that refuses a stack. `states` are those of its tree, each with its name.
    pub fn refusal(&self, stack: &StackRef, states: &[(&str, &StateSummary)]) -> Option<Protection> {
        let tree = Vec::from_iter(states.iter().map(|(name, state)| self.facts_in_summary(name, state)));
        self.judge(stack, &tree).map(|found| found.protection)
    }

    /// Fails with the guardrail that [`Self::refusal`] would find, for a teardown, which has read the states. `remove_protection`
    /// overrides only `terminationProtection`.
    pub fn check_tree(&self, stack: &StackRef, states: &[(&str, &StateDoc)], remove_protection: bool) -> Result<()> {
        refuse(self.judge(stack, &self.facts_in_states(states)), remove_protection)
    }

    /// Refuses to delete the leftovers of a stack that was deployed again and that somebody has protected. The types and the
    /// number of its resources say nothing about leftovers.
    pub fn check_next_life(&self, stack: &str, states: &[(&str, &StateDoc)], remove_protection: bool) -> Result<()> {
        refuse(self.marked(stack, &self.facts_in_states(states)), remove_protection)
    }

    /// Returns the first guardrail that refuses the stack, or `None` if none does.
    /// `terminationProtection` comes last, so that Ebb offers `removeProtection` only if nothing else refuses the stack.
    fn judge(&self, stack: &StackRef, tree: &[Facts<'_>]) -> Option<Finding> {
        self.by_name_or_tag(&stack.stack, tree).or_else(|| self.by_limit(stack, tree)).or_else(|| by_app(&stack.stack, tree))
    }

    /// Returns how somebody has protected the stack, by `DenyStacks`, a tag or `terminationProtection`. Limits do not count.
    fn marked(&self, stack: &str, tree: &[Facts<'_>]) -> Option<Finding> {
        self.by_name_or_tag(stack, tree).or_else(|| by_app(stack, tree))
    }

    /// Returns the refusal by `DenyStacks`, or else by a protecting tag, if one applies to any stack of the tree.
    fn by_name_or_tag(&self, stack: &str, tree: &[Facts<'_>]) -> Option<Finding> {
        let mut stacks = [stack].into_iter().chain(tree.iter().map(|state| state.stack)).chain(earlier_names(tree));
        if let Some((name, denied)) = stacks.find_map(|name| Some((name, matching(&self.deny, name)?))) {
            return Some(Finding { protection: Protection::DenyStacks, refusal: denied_stack(name, denied) });
        }
        let (state, tag) = tree.iter().find_map(|state| Some((state, state.protect_tag.as_ref()?)))?;
        Some(Finding { protection: Protection::Tag(shown(&tag.name)), refusal: tagged(&state.resource(tag, stack), &tag.name) })
    }

    /// Returns the first refusal by `AllowStacks`, `AllowedRegions`, `DenyTypes` or `MaxResources`, if there is one.
    fn by_limit(&self, StackRef { stack, region }: &StackRef, tree: &[Facts<'_>]) -> Option<Finding> {
        if let Some(name) = [stack.as_str()].into_iter().chain(earlier_names(tree)).find(|name| !self.allows(name)) {
            return Some(Finding { protection: Protection::AllowStacks, refusal: self.not_allowed(name) });
        }
        if let Err(refusal) = self.check_region(region) {
            return Some(Finding { protection: Protection::AllowedRegions, refusal });
        }
        if let Some((state, denied)) = tree.iter().find_map(|state| Some((state, state.denied_type.as_ref()?))) {
            let refusal = denied_type(&state.resource(denied, stack), &denied.name);
            return Some(Finding { protection: Protection::DenyTypes(shown(&denied.name)), refusal });
        }
        // The limit is for one teardown, so the stacks around a nested one do not count.
        let own = tree.iter().filter(|state| nesting::is_within(state.stack, stack));
        let resources: usize = own.map(|state| state.resources).sum();
        (resources > self.max_resources)
            .then(|| Finding { protection: Protection::MaxResources, refusal: too_many(resources, self.max_resources) })
    }

    /// Collects what the guardrails look at from the index, which does not say which resource has a tag or a type.
    fn facts_in_summary<'a>(&self, stack: &'a str, state: &StateSummary) -> Facts<'a> {
        let somewhere = |name: String| OnResource { name, logical_id: None };
        Facts {
            stack,
            detached_from: state.detached_from.clone(),
            protect_tag: self.protect_tags.among(state).map(somewhere),
            denied_type: state.types.iter().find(|name| self.denies_type(name)).cloned().map(somewhere),
            resources: state.resources,
            has_termination_protection: state.termination_protection,
        }
    }

    fn facts_in_states<'a>(&self, states: &[(&'a str, &StateDoc)]) -> Vec<Facts<'a>> {
        states.iter().map(|(stack, state)| self.facts_in_state(stack, state)).collect()
    }

    /// Collects what the guardrails look at from a whole state, with the first resource that has a protecting tag or a denied
    /// type.
    fn facts_in_state<'a>(&self, stack: &'a str, state: &StateDoc) -> Facts<'a> {
        let (mut protect_tag, mut denied_type) = (None, None);
        for row in state.rows() {
            let here = |name: String| OnResource { name, logical_id: Some(row.logical_id.clone()) };
            protect_tag = protect_tag.or_else(|| self.protect_tags.on(&row).map(here));
            denied_type = denied_type.or_else(|| self.denies_type(&row.resource_type).then(|| here(row.resource_type.clone())));
        }
        let has_termination_protection = state.has_termination_protection();
        let detached_from = state.detached_from().map(|from| from.stack_name);
        Facts { stack, detached_from, protect_tag, denied_type, resources: state.resource_count(), has_termination_protection }
    }

    /// Settings that may not do what Ebb's administrator thinks. `stacks` are the names of today's stacks.
    pub fn warnings(&self, stacks: &[&str]) -> Vec<String> {
        let idle =
            self.idle_patterns(stacks).map(|pattern| format!("DenyStacks: {} matches none of today's stacks", shown(pattern)));
        idle.chain(self.deny_types.warnings()).collect()
    }

    /// A sentence for each new pattern of `DenyStacks` that matches no stack, but resembles an `unprotected` one. A pattern that is
    /// `installed` passes, so that it cannot stop another change.
    pub fn near_misses(&self, installed: &Guardrails, stacks: &[&str], unprotected: &[&str]) -> Vec<String> {
        let mut misses = Vec::new();
        for pattern in self.idle_patterns(stacks).filter(|pattern| !installed.deny_patterns.contains(pattern)) {
            if let Some(stack) = unprotected.iter().find(|stack| just_misses(pattern, stack)) {
                let (pattern, stack) = (shown(pattern), shown(stack));
                misses.push(format!("DenyStacks: {pattern} matches no stack, but resembles {stack}, which it would not protect"));
            }
        }
        misses
    }

    /// Returns the patterns of `DenyStacks` that match none of these stacks.
    fn idle_patterns(&self, stacks: &[&str]) -> impl Iterator<Item = &String> {
        self.deny_patterns.iter().filter(|pattern| {
            glob::any_case(std::slice::from_ref(*pattern)).is_ok_and(|set| !stacks.iter().any(|stack| names(&set, stack)))
        })
    }
}

/// Returns the refusal for `terminationProtection`, which the CDK app sets, if any state of the tree has it.
fn by_app(stack: &str, tree: &[Facts<'_>]) -> Option<Finding> {
    let state = tree.iter().find(|state| state.has_termination_protection)?;
    let which = if state.stack == stack { "the stack".to_owned() } else { shown(state.stack) };
    Some(Finding { protection: Protection::TerminationProtection, refusal: termination_protected(&which) })
}

/// Fails with the refusal of the finding, if there is one. `remove_protection` overrides only `terminationProtection`.
fn refuse(found: Option<Finding>, remove_protection: bool) -> Result<()> {
    let holds = |found: &Finding| !(remove_protection && found.protection == Protection::TerminationProtection);
    found.filter(holds).map_or(Ok(()), |found| Err(found.refusal))
}
