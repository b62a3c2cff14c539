//! Corrects the advice to tear other stacks down first, after the planner has asked what would refuse each of these teardowns.

use ebb_model::cause::refusal::{UsedBy, User};
use ebb_model::{ErrorDetail, Run, RunError, root_of, text};

/// How many uses or stacks a message names.
const NAMED: usize = 3;

/// A stack that would have to be torn down first.
pub struct Asked {
    pub user: User,
    /// What would refuse its teardown.
    pub refusal: Option<RunError>,
}

impl Asked {
    fn used_by(&self) -> Option<&UsedBy> {
        self.refusal.as_ref()?.used_by()
    }

    /// The refusal that no teardown of another stack ends.
    fn hold(&self) -> Option<&RunError> {
        self.refusal.as_ref().filter(|refusal| refusal.used_by().is_none())
    }

    /// Returns the stacks that use it in turn, as a refusal of `run` names them. The run's own stack is not among them.
    pub fn users(&self, run: &Run) -> Vec<User> {
        let mut users = self.all_users(run);
        users.retain(|user| !user.is_same(&own_stack(run)));
        users
    }

    /// Says whether its teardown would be refused for the sake of the run's own stack.
    pub fn is_used_by(&self, run: &Run) -> bool {
        self.all_users(run).iter().any(|user| user.is_same(&own_stack(run)))
    }

    fn all_users(&self, run: &Run) -> Vec<User> {
        let seen_from_run = |user: &User| User {
            prefix: user.prefix.as_ref().or(self.user.prefix.as_ref()).filter(|prefix| **prefix != run.prefix).cloned(),
            by_name: user.by_name || self.user.by_name,
            ..user.clone()
        };
        self.used_by().into_iter().flat_map(|used_by| &used_by.stacks).map(seen_from_run).collect()
    }
}

fn own_stack(run: &Run) -> User {
    User { stack: root_of(&run.stack).to_owned(), region: run.region.clone(), ..User::default() }
}

/// Returns the stacks, each after those that use it, and marks those whose own teardown stays refused.
pub fn in_order(run: &Run, asked: &[Asked]) -> Vec<User> {
    let (mut open, mut ordered): (Vec<&Asked>, _) = (asked.iter().collect(), Vec::new());
    while !open.is_empty() {
        let is_free = |one: &&Asked| !one.users(run).iter().any(|user| open.iter().any(|other| other.user.is_same(user)));
        // In a cycle none is free, and `ebb destroy` takes them in any order.
        let free = open.iter().position(is_free).unwrap_or(0);
        let next = open.remove(free);
        ordered.push(User { is_held: next.hold().is_some(), ..next.user.clone() });
    }
    ordered
}

/// A use that only an equal name shows, without which the advice would not name the `user`.
pub struct Doubt<'a> {
    pub user: &'a str,
    pub used: &'a str,
}

/// Returns the `refusal` with the uses that a person has to check before following its advice.
pub fn with_doubts(mut refusal: RunError, doubts: &[Doubt<'_>]) -> RunError {
    if refusal.used_by().is_none() || doubts.is_empty() {
        return refusal;
    }
    let uses = Vec::from_iter(doubts.iter().map(|Doubt { user, used }| format!("{user} uses {used}")));
    let note = format!(
        "Only an equal name shows that {}. Check first what that name means: the plan of the used stack has it",
        text::first(&uses, NAMED, ", ")
    );
    refusal.add_note(&note);
    refusal
}

/// Returns the uses by name among the stacks that surely use the refused one. Its refusal has only the uses of that stack itself.
pub fn doubts_among<'a>(run: &Run, asked: &'a [Asked]) -> Vec<Doubt<'a>> {
    let mut doubts = Vec::new();
    for used in asked.iter().filter(|one| !one.user.by_name) {
        for user in used.users(run) {
            let stranger = asked.iter().find(|one| one.user.by_name && user.by_name && one.user.is_same(&user));
            doubts.extend(stranger.map(|one| Doubt { user: &one.user.stack, used: &used.user.stack }));
        }
    }
    doubts
}

/// The `refusal` of `run` with all stacks that have to be torn down first, or with the reason why one of them cannot be.
pub fn with_answers(mut refusal: RunError, run: &Run, asked: &[Asked]) -> RunError {
    let ErrorDetail::UsedBy(used_by) = &mut refusal.detail else { return refusal };
    let is_indirect = |one: &&Asked| !used_by.stacks.iter().chain(&used_by.together).any(|user| user.is_same(&one.user));
    let indirect: Vec<String> = asked.iter().filter(is_indirect).map(|one| one.user.stack.clone()).collect();
    if let Some((held, why)) = asked.iter().find_map(|one| Some((&one.user.stack, one.hold()?))) {
        let uses = text::cut(&text::first(&used_by.uses, NAMED, "; "), 340);
        let first = format!("{held} would have to be deleted first, but Ebb refuses that, too");
        refusal.message = format!("other stacks use values of {}: {uses}. {first}: {}", run.stack, why.message);
        used_by.notes.push(text::display(&format!("{first}: {}", why.message)));
    } else if !indirect.is_empty() {
        refusal.message += &format!(". What uses it is used in turn, so begin with {}", text::first(&indirect, NAMED, ", "));
        used_by.notes.push(text::display(&format!("What uses it is used in turn by {}", text::first(&indirect, NAMED, ", "))));
    }
    refusal.message = text::display(&refusal.message);
    used_by.stacks = in_order(run, asked);
    used_by.fit();
    refusal
}
