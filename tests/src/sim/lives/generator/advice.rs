//! Another end of a random story: with each of its stacks, a person meets trouble, and does only what Ebb advises.
//!
//! The stacks have whatever the story has given them: shared keys, saved data, orphans and leftovers of earlier lives.

use std::time::Duration;

use ebb_render::command::NextCommand;
use ebb_render::list::needs_attention;
use serde_json::json;

use super::labels::{Goal, Promise, promise_of};
use super::{Generator, STACKS};
use crate::sim::executions::Kind;
use crate::sim::lives::steps::Template;
use crate::sim::lives::story::key_of;
use crate::sim::lives::{Part, parts};

/// So many commands that change something have to be enough.
const PIECES: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Trouble {
    None,
    Protection,
    /// Something in AWS that no state records uses the table.
    Blocker,
    Keep,
    /// A deployment has died with the lock.
    Lock,
    Import,
    Stop,
}

/// `Name --state-prefix prefix`.
fn arguments(stack: &str) -> String {
    let key = key_of(stack);
    format!("{} --state-prefix {}", key.stack, key.prefix)
}

fn has_promise(next: &NextCommand, promise: Promise) -> bool {
    promise_of(&next.effect).is_some_and(|(_, own)| own == promise)
}

impl Generator {
    pub(super) fn follow_advice(&mut self) {
        self.end_faults();
        for stack in STACKS {
            if !self.alarms.is_empty() {
                return;
            }
            match self.rng.below(8) {
                0..=3 => self.want_stack_gone(stack),
                4 | 5 => self.want_leftover_gone(stack),
                6 => self.push_at_taken_name(stack),
                _ => self.deploy_during_sweep(stack),
            }
        }
    }

    /// Deploys what exists of the stack again, with a new table that has a fixed name.
    fn with_table(&mut self, stack: &str, policy: &str) -> Goal {
        let name = self.name("Goal");
        let table = parts::table_named(&name, &name.to_lowercase()).with("TableName", name.to_lowercase()).policy(policy);
        self.rows.insert(table.id(), table.clone());
        let Template { parts, orphans } = self.story.template(stack);
        let parts: Vec<&Part> = parts.iter().filter(|part| self.story.exists(part)).chain([&table]).collect();
        self.story.deploy_with_orphans(stack, &parts, &Vec::from_iter(&orphans));
        Goal { stack: stack.to_owned(), table }
    }

    fn cause(&mut self, trouble: Trouble, Goal { stack, table }: &Goal) {
        match trouble {
            Trouble::None => {}
            Trouble::Protection => self.story.protect(table),
            Trouble::Blocker => self.story.block(table),
            Trouble::Keep => self.story.keep_for_a_day(stack),
            Trouble::Lock => self.story.begin_deployment(stack),
            Trouble::Stop => self.story.stop_after = Some(self.rng.millis(1_000, 6_000)),
            Trouble::Import => {
                let user = format!("{}/{}", key_of(stack).prefix, self.name("User"));
                let topic = parts::topic(&self.name("News"));
                self.story.deploy(&user, &[&topic]);
                self.story.import_value(&user, stack, table);
            }
        }
    }

    fn want_stack_gone(&mut self, stack: &str) {
        use Trouble::{Blocker, Import, Keep, Lock, Protection, Stop};
        let goal = self.with_table(stack, "Delete");
        let trouble = *self.rng.pick(&[Trouble::None, Protection, Protection, Blocker, Keep, Lock, Import, Stop]);
        self.cause(trouble, &goal);
        // A keep is no failure, so only whoever names the stack gets advice. A stop has no result. In a sweep without an age,
        // a stack waits for its importer, which needs no attention.
        let source = match trouble {
            Trouble::None => "plan",
            Keep => *self.rng.pick(&["plan", "result"]),
            Stop => "mail",
            Import => *self.rng.pick(&["plan", "result", "mail", "list"]),
            _ => *self.rng.pick(&["plan", "result", "mail", "list", "sweep"]),
        };
        let flags = if self.rng.chance(300) { " --delete-data --delete-retained" } else { "" };
        let own = format!("ebb {} {}{flags}", if source == "plan" { "plan" } else { "destroy" }, arguments(stack));
        let mut offers = Vec::new();
        if source == "sweep" {
            self.story.sweep(json!({"select": {"names": [key_of(stack).stack]}, "prefix": key_of(stack).prefix}));
        } else {
            offers = self.story.paste(&own).commands;
        }
        match source {
            "mail" => offers = self.story.offers_of_mail(Kind::Teardown),
            "sweep" => offers = self.story.offers_of_mail(Kind::Sweep),
            "list" => offers = self.story.offers_of_list(stack),
            _ => {}
        }
        self.story.sim.count(source);
        self.follow(offers, &goal, trouble, &own);
    }

    fn want_leftover_gone(&mut self, stack: &str) {
        let goal = self.with_table(stack, "Retain");
        self.story.tear_down(stack, json!({}));
        self.story.pass_days(15);
        let trouble = *self.rng.pick(&[Trouble::None, Trouble::Protection, Trouble::Lock]);
        self.cause(trouble, &goal);
        let own = format!("ebb leftovers delete {} --dry-run --delete-data --delete-retained", arguments(stack));
        let offers = if trouble == Trouble::None || self.rng.chance(300) {
            self.offers_of_own(&own, trouble)
        } else {
            let key = key_of(stack);
            let select = json!({"names": [key.stack], "olderThan": "14d"});
            self.story.sweep(
                json!({"select": select, "prefix": key.prefix, "onlyLeftovers": true, "deleteData": true, "deleteRetained": true}),
            );
            self.story.offers_of_mail(Kind::Sweep)
        };
        self.follow(offers, &goal, trouble, &own);
    }

    fn offers_of_own(&mut self, own: &str, trouble: Trouble) -> Vec<NextCommand> {
        let mut offers = self.story.paste(own).commands;
        // A plan of leftovers shows that a protected table stays, so its own command is not for that.
        offers.retain(|next| trouble != Trouble::Protection || !next.effect.starts_with("To delete the leftovers"));
        offers
    }

    /// Takes any of the `offers`, and from then on the first that is new. After a command without advice, the person repeats the
    /// `own` one.
    fn follow(&mut self, mut offers: Vec<NextCommand>, goal: &Goal, trouble: Trouble, own: &str) {
        let is_hindered = matches!(trouble, Trouble::Protection | Trouble::Blocker | Trouble::Import);
        let mut taken: Vec<NextCommand> = Vec::new();
        while self.alarms.is_empty() && (self.story.exists(&goal.table) || self.story.has_state(&goal.stack)) {
            offers.retain(|next| taken.iter().all(|known| known.command != next.command));
            // This person has not removed the cause, and has read that another try would end in the same way.
            offers.retain(|next| taken.is_empty() || !next.effect.contains("after you have removed"));
            let pieces = taken.iter().filter(|next| !has_promise(next, Promise::Shows)).count();
            if offers.is_empty() || pieces == PIECES {
                return self.alarms.push(format!("after {trouble:?}, {pieces} pieces of advice have not helped: {offers:?}"));
            }
            let chosen = if taken.is_empty() { self.rng.below(offers.len()) } else { 0 };
            let is_second_step = offers[chosen].effect.contains("To tear it down after");
            let next = offers.remove(if is_second_step { 0 } else { chosen });
            offers = self.take(&next, goal, is_hindered).commands;
            if has_promise(&next, Promise::LeavesForGood) {
                return self.outlasts_tidy(goal);
            }
            if offers.is_empty() && self.story.exists(&goal.table) {
                offers = self.offers_of_own(own, trouble);
            }
            taken.push(next);
        }
    }

    fn outlasts_tidy(&mut self, Goal { stack, table }: &Goal) {
        if let Some(thing) = self.story.account().contents().things.get_mut(&table.id()) {
            (thing.is_protected, thing.is_blocked) = (false, false);
        }
        self.story.pass_days(15);
        self.story.tidy_under(&key_of(stack).prefix);
        self.story.stays(&[table]);
    }

    fn push_at_taken_name(&mut self, stack: &str) {
        let goal = self.with_table(stack, "Retain");
        self.story.tear_down(stack, json!({}));
        let pointer = self.story.offers_of_mail(Kind::Teardown);
        self.story.check(pointer.len() == 1, "the mail points to the ways back");
        self.story.pass_days(2);
        self.story.fail_at_name(stack, &goal.table);
        self.story.sim.count("pushes that fail at a name");
        let wanted = *self.rng.pick(&[Promise::Saves, Promise::Deletes, Promise::Deletes]);
        let offers = self.take(&pointer[0], &goal, false).commands;
        let is_meant = |next: &&NextCommand| has_promise(next, wanted) && !next.effect.contains("that the plan shows");
        let Some(next) = offers.iter().find(is_meant) else {
            // Saved data of an earlier life can have a name, too. No command confirms that.
            let ways = self.story.leftovers(stack, Vec::new()).ways_back;
            let is_told = ways.iter().flat_map(|ways| &ways.without_data).any(|way| !way.obstacles.is_empty());
            return self.story.check(wanted == Promise::Deletes && is_told, &format!("a command or its obstacle: {ways:?}"));
        };
        self.take(next, &goal, false);
        if wanted == Promise::Saves {
            self.outlasts_tidy(&goal);
        }
    }

    /// No command that anyone has seen meanwhile may harm the fresh stack.
    fn deploy_during_sweep(&mut self, stack: &str) {
        let (goal, key) = (self.with_table(stack, "Delete"), key_of(stack));
        self.story.pass_days(10);
        self.story.begin_deployment(stack);
        let output = self.story.sweep(json!({"select": {"names": [key.stack], "olderThan": "3d"}, "prefix": key.prefix}));
        if output["stacks"][0]["result"] != "LockHeld" {
            return self.story.end_deployment(stack);
        }
        self.story.sim.count("sweeps that meet a deployment");
        let mails = [Kind::Sweep, Kind::Teardown].map(|kind| self.story.offers_of_mail(kind));
        let offers = [mails.concat(), self.story.offers_of_list(stack)].concat();
        let is_changed = self.rng.chance(700);
        if is_changed {
            self.with_table(stack, "Delete");
        }
        self.story.end_deployment(stack);
        self.story.wait(Duration::from_secs(60));
        for next in &offers {
            self.take(next, &goal, false);
        }
        self.story.stays(&[&goal.table]);
        let needs_attention = self.story.in_list(stack).is_some_and(|row| needs_attention(&row));
        self.story.check(needs_attention != is_changed, "only a stack that is still due needs attention");
    }
}
