//! Why Ebb refuses a run, as data in addition to the message. Programs rely on the names, so renaming one is a breaking change.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::text;
use crate::text::fit::{More, fit, shorten_longest};

macro_rules! refusals {
    ($($(#[$attribute:meta])* $name:ident => $next_step:literal,)*) => {
        /// The cause of a refusal. Several causes share a result, and each has its own next step.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display)]
        #[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
        pub enum Refusal {
            $($(#[$attribute])* $name,)*
            /// A cause that only a newer version of Ebb knows.
            #[serde(other)]
            Unknown,
        }

        impl Refusal {
            #[cfg(any(test, feature = "testing"))]
            pub const ALL: &[Refusal] = &[$(Refusal::$name),*];

            /// What a person does next. It names no option that the parameter `DenyOptions` can forbid.
            pub fn next_step(self) -> &'static str {
                match self {
                    $(Refusal::$name => $next_step,)*
                    Refusal::Unknown => "do what the message says",
                }
            }
        }
    };
}

refusals! {
    /// The parameter `AllowDeleteRetained` does not match the stack, and the request has `deleteRetained`.
    AllowDeleteRetained => "take the option out of the input, or let Ebb's administrator add the stack to the parameter AllowDeleteRetained",
    /// The parameter `AllowStacks` does not match the stack.
    AllowStacks => "check the stack's name, or let Ebb's administrator add it to the parameter AllowStacks",
    /// The parameter `AllowedRegions` does not have the stack's region.
    AllowedRegions => "check the region, or let Ebb's administrator add it to the parameter AllowedRegions",
    /// The parameter `AllowedTargetRoles` does not match the request's role.
    AllowedTargetRoles => "check the role's ARN, or let Ebb's administrator add it to the parameter AllowedTargetRoles",
    /// Several resources have a name that `retainResources` or `confirmResources` contains.
    AmbiguousName => "remove the name, or replace it by the IDs that you mean, then start again",
    /// The teardown would delete more than the dry run in its field `plan` shows.
    BeyondPlan => "make a new dry run with the same options and read it, then start again with its plan.id",
    /// The request sets an option that the parameter `DenyOptions` forbids.
    DenyOptions => "take the option that the message names out of the input, then start again",
    /// The parameter `DenyStacks` matches the stack.
    DenyStacks => "check the stack's name, or let Ebb's administrator take it out of the parameter DenyStacks",
    /// The parameter `DenyTypes` matches a resource of the stack.
    DenyTypes => "deploy the stack without that resource, or let Ebb's administrator take its type out of the parameter DenyTypes",
    /// The stack has changed since it was planned or chosen.
    DeployedAgain => "look at the stack as it is now, then start again",
    /// A delete needs permissions that only the parameter `ExtendedRights` grants.
    ExtendedRights => "let the administrator of the role's account set the parameter ExtendedRights, then start again",
    /// The stack has no state yet, but someone holds its lock.
    FirstDeployment => "wait until the deployment has ended, then start again",
    /// The check before the first delete found resources that are protected, contain data or cannot be deleted.
    Guarded => "decide what happens to the resources that stop the teardown",
    /// The teardown would delete or empty data that a CloudFormation stack owns.
    InCloudFormation => "if CloudFormation has the whole stack, remove only cdkd's state, with cdkd state orphan and its flag --stack-region. Otherwise name these resources in retainResources, or remove them from the CloudFormation stack",
    /// Someone has kept the stack with `ebb keep`, and the keep has not expired.
    Kept => "wait until the keep expires, or release the stack, then start again",
    /// A stopped teardown still holds the lock, while Ebb updates the state.
    LockClosing => "wait a few minutes, or set lockWait, then start again. Do not remove the lock",
    /// cdkd or another program holds the stack's lock.
    LockedByOther => "wait for the lock's holder, or set lockWait. Remove the lock only if its holder does not run any more",
    /// Another teardown holds the stack's lock.
    LockedByTeardown => "wait until that teardown has ended, or set lockWait",
    /// The stack has more resources than the parameter `MaxResources` allows.
    MaxResources => "let Ebb's administrator raise the parameter MaxResources",
    /// The sweep has chosen more stacks than the parameter `MaxStacks` allows.
    MaxStacks => "set totalLimit or choose fewer stacks, or let Ebb's administrator raise the parameter MaxStacks",
    /// An exclusion of the sweep matches no stack, but resembles a stack that the sweep has chosen.
    NearMiss => "correct the exclusion so that it matches the whole name, or take it out",
    /// cdkd has begun something that only cdkd can finish.
    NeedsCdkd => "let cdkd finish what the message names, then start again",
    /// The stack is a nested one, and its parent is gone or does not list it.
    NoParent => "check that no one needs the nested stack any more",
    /// One of Ebb's functions was called by something other than a running teardown of this installation.
    NotAdmitted => "start a teardown with Ebb's state machine",
    /// The sweep has a notice, but no one would get the announcement.
    NoticeUnheard => "let Ebb's administrator set the parameter ResultTopicArn to a topic with a confirmed subscription, or sweep without a notice",
    /// The stack has a resource that Ebb needs for its own work.
    OwnResource => "if a parameter names this resource, change that with infra/configure or in the CDK construct first. Otherwise tear the stack down with cdkd or another installation, once you no longer need this one",
    /// The parameter `Paused` is true, so Ebb refuses every teardown.
    Paused => "start again when Ebb's administrator has set the parameter Paused to false",
    /// The plan is not ready, is too old, or is no dry run of this stack.
    PlanNotValid => "make a new plan, and wait until it is ready",
    /// A sweep spares the stack, because another stack of its preview was deployed, kept or locked.
    PreviewInUse => "wait for a later sweep, or tear the stack down by its name",
    /// A resource of the stack has a tag that protects it.
    ProtectTag => "deploy the stack without the tag, then start again",
    /// A newer cdkd wrote the state. Ebb can read it, but does not change it.
    ReadOnlyState => "update Ebb, pin cdkd, or read what cdkd has changed and let Ebb's administrator accept it with the parameter AcceptSchemaUpTo",
    /// The state has no region, and nothing shows that its resources are in that of the request.
    RegionNotProved => "find out in which region the resources are, and name it in the request",
    /// The stack was a nested one that its parent has retained, or that someone has saved.
    RetainedStack => "check that no one needs the resources of the stack any more",
    /// A sweep spares the stack, because someone has disabled, removed or changed its schedule during or after the notice.
    ScheduleChanged => "wait for the next start of the schedule, or start a new sweep",
    /// The dashboard for viewers was asked to change something.
    ShowsOnly => "use the dashboard or the role for operators",
    /// An event from another account has no `target`.
    TargetMissing => "add target with the role of the stack's account, then send the event again",
    /// The stack was deployed with `terminationProtection`.
    TerminationProtection => "switch terminationProtection off in the CDK app and deploy it, then start again",
    /// The states of the stack and its nested stacks are too large together.
    TooLarge => "raise FunctionMemory if the message names it. Otherwise tear its nested stacks down first, each by its name, or destroy the stack with cdkd",
    /// An event asks for a stack of another account than its sender, whom the parameter `TrustedRequesters` does not name.
    TrustedRequesters => "send the event from the stack's account, or let Ebb's administrator add the sender to the parameter TrustedRequesters",
    /// Another state has the same stack name and records the same resources.
    Twin => "find out which of the two states is out of date, and do what the message says with it",
    /// The role of the request belongs to another account than its ARN says.
    WrongAccount => "name a role of the sender's own account",
}

impl Refusal {
    /// Whether Ebb's administrator or the stack's owner has decided that such a stack stays. `AllowDeleteRetained` and `DenyOptions`
    /// refuse a request, not a stack.
    pub fn is_guardrail(self) -> bool {
        use Refusal::{AllowStacks, AllowedRegions, DenyStacks, DenyTypes, MaxResources, ProtectTag, TerminationProtection};
        matches!(self, AllowStacks | AllowedRegions | DenyStacks | DenyTypes | MaxResources | ProtectTag | TerminationProtection)
    }
}

/// A way out that only a person may choose, because it overrides a protection or can break another stack. No next input has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Choice {
    /// What it does.
    pub effect: String,
    /// The fields to set in the same request.
    pub set: Map<String, Value>,
}

impl Choice {
    /// Returns a choice that sets `field` of the request to `value`. `effect` says what that does, and is made display-safe.
    pub fn new(effect: &str, field: &str, value: impl Into<Value>) -> Self {
        Choice { effect: text::display(effect), set: Map::new() }.and(field, value)
    }

    /// Adds another field that the choice sets.
    #[must_use]
    pub fn and(mut self, field: &str, value: impl Into<Value>) -> Self {
        self.set.insert(field.to_owned(), value.into());
        self
    }

    /// The fields that it switches on.
    pub fn options(&self) -> impl Iterator<Item = &str> {
        let is_on = |value: &Value| *value == true || value.as_array().is_some_and(|ids| !ids.is_empty());
        self.set.iter().filter(move |(_, value)| is_on(value)).map(|(field, _)| field.as_str())
    }
}

/// `step`, and a sentence for each choice that switches something on.
pub(crate) fn with_choices(step: &str, choices: &[Choice]) -> String {
    let sentence = |choice: &Choice| {
        let options = Vec::from_iter(choice.options());
        (!options.is_empty()).then(|| format!(". {}, set {}", choice.effect, options.join(" and ")))
    };
    choices.iter().filter_map(sentence).fold(step.to_owned(), |step, sentence| step + &sentence)
}

/// The lock because of which a teardown ends `LockHeld`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Locked {
    /// The stack that is locked. It may be a nested one.
    pub stack: String,
    /// The name of the execution that holds the lock, if that is a teardown of the same app.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub teardown: Option<String>,
}

/// The stacks because of which a teardown ends `ActiveImports`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct UsedBy {
    /// The stacks to tear down first, in this order. They include the stacks that use these in turn.
    pub stacks: Vec<User>,
    /// Their imports form a cycle, so that no order tears them down. The message has the way out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_stuck: bool,
    /// If the stack is in a cycle, so that none can be deleted first: the other members, which have to be deleted with it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub together: Vec<User>,
    /// Who uses what, for people.
    pub uses: Vec<String>,
    /// The same as data, with one entry for each stack and what it uses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub used: Vec<Used>,
    /// What the message says apart from the uses and the ways out, such as why one of the stacks cannot be torn down.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// How many entries the lists lack.
    #[serde(skip_serializing_if = "More::is_empty")]
    pub more: More,
}

impl UsedBy {
    /// In bytes of JSON. The Cause of an execution has 32 KiB.
    const ROOM: usize = 12 * 1024;
    const ROOM_OF_USED: usize = 4 * 1024;

    /// Returns the `stacks` that are not in the stack's cycle, so that they can be torn down first.
    pub fn first(&self) -> Vec<User> {
        let is_member = |user: &&User| self.together.iter().any(|member| member.is_same(user));
        self.stacks.iter().filter(|user| !is_member(user)).cloned().collect()
    }

    /// Says whether only an equal name ties one of the stacks to the refused one.
    pub fn is_unsure(&self) -> bool {
        self.stacks.iter().chain(&self.together).any(|user| user.by_name)
    }

    /// Shortens `used`, `uses` and at last `stacks` to fit into the Cause of an execution, and counts what it removes in `more`.
    pub fn fit(&mut self) {
        // Screens show this list, so the others must not take its room.
        let mut used = std::mem::take(&mut self.used);
        fit(&mut used, Self::ROOM_OF_USED, |used, _| shorten_longest(&mut [("used", used)], &mut self.more));
        fit(self, Self::ROOM, |used_by, _| {
            // The stacks are what a person needs most.
            shorten_longest(&mut [("uses", &mut used_by.uses)], &mut used_by.more)
                || shorten_longest(&mut [("stacks", &mut used_by.stacks)], &mut used_by.more)
        });
        self.used = used;
    }

    /// Adds one of the `notes` in its display-safe form, unless it is there, and shortens the lists to make room.
    pub fn note(&mut self, note: &str) {
        let note = text::display(note);
        if !self.notes.contains(&note) {
            self.notes.push(note);
            self.fit();
        }
    }
}

/// A resource or an export that another stack uses.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Used {
    /// The other stack, with its region and its prefix if these differ from those of the refused one.
    pub by: String,
    /// The logical ID of the resource, or the name of the export.
    pub id: String,
    /// It is an export, which the other stack imports.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_export: bool,
    /// If only a name that a person chose shows the use: the property or the variable that has this name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub named_in: Option<String>,
}

/// A stack that uses another one.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct User {
    /// The stack, or the root of a nested one.
    pub stack: String,
    /// Its region; empty if it is not known.
    pub region: String,
    /// Ebb would refuse its teardown, for example because of a keep or a guardrail.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_held: bool,
    /// Its prefix, if it is not that of the refused stack.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prefix: Option<String>,
    /// Only a name that a person chose shows the use, and that may mean something else in this stack.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub by_name: bool,
    /// No other region has a stack of its name, so a request for it needs no region.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_in_one_region: bool,
}

impl User {
    /// Says whether both have the same name, region and prefix.
    pub fn is_same(&self, other: &User) -> bool {
        (&self.stack, &self.region, &self.prefix) == (&other.stack, &other.region, &other.prefix)
    }
}
