//! Finds the previews that fit some patterns, with all that decides whether they are due. Unlike `ebb list`, it makes no forecast.

use std::collections::{BTreeMap, BTreeSet};

use ebb_api::list::HeldLock;
use ebb_api::previews::{Previews, Wanted, WithLeftovers};
use ebb_engine::guardrails::Protection;
use ebb_engine::keeps::Kept;
use ebb_engine::leftovers::remains::{Remainder, Standing, sort_remains};
use ebb_engine::previews::{Keep, ListOfLeftovers, Lock, Preview, PreviewStack};
use ebb_engine::sweep::Tree;
use ebb_engine::sweep::failures::Failures;
use ebb_model::pull_request::Patterns;
use ebb_model::request::MadeWithin;
use ebb_model::{Instant, Result, Scope, StackRef};
use ebb_store::leftovers::{StackList, retained_by_cdkd, unusable};
use ebb_store::saving::is_saved_stack;
use ebb_store::{previews, try_at_once};

use crate::list::stored::StoredStacks;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;

const ANY_TIME: MadeWithin = MadeWithin { from: Instant::EPOCH, until: Instant::MAX };

pub async fn list(site: &Site, wanted: &Wanted, deps: &OverviewDeps) -> Result<Previews> {
    deps.guardrails.check_denied_options(&wanted.options)?;
    let reader = Reader { site, wanted, patterns: Patterns::parse(&wanted.patterns)?, deps };
    let (stored, mut records, failures, mut lists) = tokio::try_join!(
        Box::pin(StoredStacks::read(site, deps)),
        previews::read_all(&*site.bucket, &site.prefix),
        reader.failures(),
        Box::pin(reader.lists())
    )?;
    let mut answer = Previews { max_stacks: deps.guardrails.max_stacks, ..Previews::default() };
    if wanted.is_first_look {
        let (clock, is_meant) = (&*deps.services.clock, |stack: &StackRef| reader.numbers(stack).is_some());
        let copied = Box::pin(retained_by_cdkd::copy(&*site.bucket, clock, &site.prefix, &stored.objects, is_meant)).await?;
        if copied.has_changed_lists {
            lists = Box::pin(reader.lists()).await?;
        }
        answer.warnings = copied.warnings;
    }
    let mut reads = Vec::new();
    for tree in stored.trees.iter().filter(|tree| reader.is_in_region(&tree.stack_ref())) {
        answer.fits_any_stack = answer.fits_any_stack || !reader.patterns.numbers(&tree.stack).is_empty();
        if let Some(numbers) = reader.numbers(&tree.stack_ref()) {
            reads.push(reader.stack(tree, numbers, &stored, &failures));
        } else if reader.is_wanted_but_for_zeros(&tree.stack) {
            answer.with_leading_zero.insert(tree.stack.clone());
        }
    }
    let mut stacks = Vec::from_iter(try_at_once(reads).await?.into_iter().flatten());
    for (stack, lock) in stored.other_locks() {
        // A first deployment has only its lock at first. Ebb locks a stack that is gone only to delete its leftovers.
        if !lock.is_of_ebb
            && let Some(numbers) = reader.numbers(&stack)
        {
            answer.fits_any_stack = true;
            stacks.push(PreviewStack { lock: Some(lock_of_preview(&lock)), ..PreviewStack::named(stack, numbers) });
        }
    }
    for (list, _) in &mut lists {
        list.lock = stored.lock(&list.stack).map(lock_of_preview);
        list.keep = stored.find_keep(&site.key(&list.stack), deps.services.clock.now()).as_ref().map(keep_of_preview);
        if wanted.with_all_pushes {
            list.pushes.extend(deps.index.runs.all_pushes(&*site.bucket, &stored.runs, &list.stack).await);
        }
    }
    answer.previews = reader.by_number(stacks, lists);
    if let Some(numbers) = &wanted.numbers {
        let names = BTreeSet::from_iter(answer.previews.iter().flat_map(Preview::names));
        for records in &mut records {
            records.previews.retain(|record| numbers.contains(&record.number) || names.iter().any(|stack| record.covers(stack)));
        }
    }
    Ok(Previews { records, ..answer })
}

struct Reader<'a> {
    site: &'a Site,
    wanted: &'a Wanted,
    patterns: Patterns,
    deps: &'a OverviewDeps,
}

impl Reader<'_> {
    fn is_in_region(&self, stack: &StackRef) -> bool {
        self.wanted.region.as_ref().is_none_or(|region| *region == stack.region)
    }

    fn is_wanted(&self, number: u64) -> bool {
        self.wanted.numbers.as_ref().is_none_or(|numbers| numbers.contains(&number))
    }

    /// Says whether the name has the digits of a wanted number. That is much faster than the patterns, which matters for one
    /// preview among hundreds.
    fn may_be_wanted(&self, stack: &str) -> bool {
        let mut numbers = stack.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok());
        numbers.any(|number| self.is_wanted(number))
    }

    /// Says whether the stack would be wanted if its number had no leading zero.
    fn is_wanted_but_for_zeros(&self, stack: &str) -> bool {
        self.may_be_wanted(stack) && self.patterns.has_leading_zero(stack)
    }

    /// Returns all pull requests that the stack fits, or `None` if none of them is wanted.
    fn numbers(&self, stack: &StackRef) -> Option<BTreeSet<u64>> {
        if !self.is_in_region(stack) || !self.may_be_wanted(&stack.stack) {
            return None;
        }
        let numbers = self.patterns.numbers(&stack.stack);
        numbers.iter().any(|number| self.is_wanted(*number)).then_some(numbers)
    }

    async fn failures(&self) -> Result<Failures> {
        let object = self.site.bucket.get(&Failures::key_in(&self.site.prefix, Scope::Stack)).await?;
        Ok(object.and_then(|object| Failures::parse(&object.body)).unwrap_or_default())
    }

    /// Describes one stack. Returns `None` for a nested stack that outlives its preview on purpose: someone has saved it, or it has
    /// moved because its parent has retained it, and the run deletes nothing that is retained.
    async fn stack(
        &self,
        tree: &Tree,
        numbers: BTreeSet<u64>,
        stored: &StoredStacks,
        failures: &Failures,
    ) -> Result<Option<PreviewStack>> {
        let (Reader { site, deps, .. }, stack) = (self, tree.stack_ref());
        let as_nested = site.key(&stack).sibling(tree.detached_from().unwrap_or(&tree.stack));
        let is_retained = tree.detached_from().is_some() && !self.wanted.options.delete_retained;
        if is_retained || is_saved_stack(&*site.bucket, &as_nested).await? {
            return Ok(None);
        }
        let mut pushes = Vec::new();
        if self.wanted.with_all_pushes {
            pushes = deps.index.runs.all_pushes(&*site.bucket, &stored.runs, &stack).await;
        }
        let keep = stored.keep(&stack).map(keep_of_preview);
        Ok(Some(PreviewStack {
            last_push_at: stored.last_push_at(tree, site, deps).await,
            pushes,
            lock: stored.lock(&stack).map(lock_of_preview),
            keep,
            has_termination_protection: tree.facts.as_ref().is_ok_and(|facts| facts.termination_protection)
                || stored.protection(&stack) == Some(&Protection::TerminationProtection),
            failed_at: failures.last(tree),
            stack,
            numbers,
        }))
    }

    /// Returns the wanted lists of leftovers, each with the pull requests that its stack fits.
    async fn lists(&self) -> Result<Vec<(ListOfLeftovers, BTreeSet<u64>)>> {
        let Reader { site, wanted, deps, .. } = self;
        let mut found = Vec::new();
        if wanted.leftovers == WithLeftovers::None {
            return Ok(found);
        }
        let now = deps.services.clock.now();
        let lists = deps.index.leftovers.among(&*site.bucket, &site.prefix, "", |stack| self.numbers(stack).is_some()).await?;
        let still_left = deps.still_left(&*site.bucket, &site.prefix).among(&lists, now).await?;
        let still_left = BTreeSet::from_iter(still_left.iter().map(|(stack, entry)| (stack, &entry.id, &entry.physical_id)));
        for StackList { stack, list } in lists {
            let numbers = self.patterns.numbers(&stack.stack);
            let within = wanted.made_within.iter().find(|(number, _)| numbers.contains(number)).map(|(_, within)| *within);
            let mut pushes = BTreeSet::new();
            let mut remains = match list {
                Ok(list) => {
                    pushes.extend(list.entries.iter().filter_map(|entry| Some(entry.facts.made?.last_deployed_at)));
                    sort_remains(&list, within.unwrap_or(ANY_TIME), now)
                }
                Err(error) if error.can_pass() => return Err(unusable(error)),
                Err(_) => vec![unreadable(&stack)],
            };
            remains.retain(|one| one.id == unreadable(&stack).id || still_left.contains(&(&stack, &one.id, &one.physical_id)));
            let is_settled = !remains.iter().any(|one| one.standing.can_change());
            if remains.is_empty() || is_settled && wanted.leftovers == WithLeftovers::Unsettled {
                continue;
            }
            let has_data = remains.iter().any(|one| one.holds_data);
            let remains = if within.is_some() { remains } else { Vec::new() };
            let is_ambiguous = numbers.len() > 1;
            found.push((ListOfLeftovers { is_ambiguous, has_data, pushes, remains, ..ListOfLeftovers::named(stack) }, numbers));
        }
        Ok(found)
    }

    /// Sorts stacks and lists into the wanted previews. One that fits two numbers is in both.
    fn by_number(&self, stacks: Vec<PreviewStack>, lists: Vec<(ListOfLeftovers, BTreeSet<u64>)>) -> Vec<Preview> {
        let mut previews: BTreeMap<u64, Preview> = BTreeMap::new();
        for stack in stacks {
            for &number in &stack.numbers {
                previews.entry(number).or_default().stacks.push(stack.clone());
            }
        }
        for (list, numbers) in lists {
            for number in numbers {
                previews.entry(number).or_default().leftovers.push(list.clone());
            }
        }
        previews.retain(|number, _| self.is_wanted(*number));
        previews.into_iter().map(|(number, preview)| Preview { number, ..preview }).collect()
    }
}

fn keep_of_preview(kept: &Option<Kept>) -> Keep {
    match kept {
        Some(kept) => Keep { until: Some(kept.last_minute()), who: kept.who.clone() },
        None => Keep { until: None, who: String::new() },
    }
}

fn lock_of_preview(lock: &HeldLock) -> Lock {
    Lock { holder: lock.owner.clone(), expires: !lock.never_expires(), is_of_ebb: lock.is_of_ebb }
}

/// Stands for all that a list may have if Ebb cannot read it. `ebb leftovers` says what is wrong with the list.
fn unreadable(stack: &StackRef) -> Remainder {
    Remainder {
        standing: Standing::Stuck,
        id: format!("{}/of leftovers", stack.stack),
        resource_type: String::new(),
        physical_id: String::new(),
        noun: "unreadable list".to_owned(),
        holds_data: true,
        unverified: false,
        why: None,
        notice_ends_at: None,
    }
}
