//! What a widget or a button asks for. A button carries its action as JSON, and CloudWatch adds the theme and the fields that
//! the person filled in.

use ebb_model::{Instant, Result, RunResult, StackRef, is_region, is_stack_name, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::leftovers::{Deletion, Dismissal, Tab};

pub(crate) struct Call {
    pub(crate) action: Action,
    pub(crate) context: Context,
}

/// What to answer. The `Ask…` actions show a form, and the action after each does what the form says.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub(crate) enum Action {
    Stacks {
        #[serde(default)]
        show: Show,
    },
    Running,
    Ended,
    Leftovers {
        #[serde(default)]
        show: Tab,
    },
    Dismiss(Dismissal),
    AskDeleteLeftovers(Deletion),
    /// What a stack consists of, and which stacks use it.
    ShowStack(StackRef),
    ShowReport {
        execution: String,
    },
    AskTeardown(StackRef),
    ShowPlan {
        name: String,
    },
    TearDown {
        name: String,
    },
    AskKeep(StackRef),
    Keep(StackRef),
    Release {
        #[serde(flatten)]
        stack: StackRef,
        /// The end of the keep that the page has shown.
        until: Option<Instant>,
    },
    Save {
        #[serde(flatten)]
        stack: StackRef,
        /// Its ID, as `ebb save` takes it.
        resource: String,
    },
    AskUnlock(StackRef),
    Unlock {
        #[serde(flatten)]
        stack: StackRef,
        /// The ETag of the lock that the form has shown.
        #[serde(default)]
        seen: String,
    },
    Stop {
        execution: String,
    },
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Show {
    #[default]
    All,
    /// Those that stay as they are until a person acts.
    Attention,
    /// Those that are deleted next.
    Next,
    /// Those that a teardown has deleted only in part.
    Left,
    Kept,
}

impl Action {
    /// Says whether the action changes and starts nothing, so that a viewer may call it.
    pub(crate) fn only_shows(&self) -> bool {
        matches!(
            self,
            Action::Stacks { .. }
                | Action::Running
                | Action::Ended
                | Action::Leftovers { .. }
                | Action::ShowStack(_)
                | Action::ShowReport { .. }
        )
    }

    /// Returns the stack that the action names, if it names one.
    fn stack(&self) -> Option<&StackRef> {
        match self {
            Action::ShowStack(stack)
            | Action::AskTeardown(stack)
            | Action::AskKeep(stack)
            | Action::Keep(stack)
            | Action::Release { stack, .. }
            | Action::AskUnlock(stack)
            | Action::Dismiss(Dismissal { stack, .. })
            | Action::AskDeleteLeftovers(Deletion { stack, .. })
            | Action::Save { stack, .. }
            | Action::Unlock { stack, .. } => Some(stack),
            _ => None,
        }
    }
}

/// What CloudWatch says about the widget (`widgetContext`).
pub(crate) struct Context {
    pub(crate) dark: bool,
    /// The dashboard's time zone, as its distance from UTC in minutes.
    pub(crate) offset: i32,
    fields: Value,
}

impl Call {
    /// Parses CloudWatch's payload. Fails if the action is unknown, or its stack or region is not valid.
    pub(crate) fn read(mut payload: Value) -> Result<Call> {
        let invalid = |what: String| RunResult::InvalidRequest.because(what);
        let context = payload.get_mut("widgetContext").map(Value::take).unwrap_or_default();
        let context = Context {
            dark: context["theme"] == "dark",
            offset: context["timezone"]["offsetISO"].as_str().and_then(minutes).unwrap_or(0),
            fields: context["forms"]["all"].clone(),
        };
        let action = payload["action"].as_str().unwrap_or_default().to_owned();
        let action = Action::deserialize(payload)
            .map_err(|_| invalid(format!("the widget asks for something unknown: `action` is {}", text::escaped(&action))))?;
        match action.stack() {
            Some(StackRef { stack, region }) if !is_stack_name(stack) || !is_region(region) => {
                Err(invalid("`stack` or `region` is not valid".to_owned()))
            }
            _ => Ok(Call { action, context }),
        }
    }
}

/// Parses an offset such as `+05:30` into minutes, or returns `None` if it has another form.
fn minutes(offset: &str) -> Option<i32> {
    let (sign, time) = (offset.get(..1)?, offset.get(1..)?);
    let (hours, minutes) = time.split_once(':')?;
    let (hours, minutes) = (hours.parse::<u8>().ok()?, minutes.parse::<u8>().ok()?);
    if hours >= 24 || minutes >= 60 {
        return None;
    }
    let minutes = i32::from(hours) * 60 + i32::from(minutes);
    Some(if sign == "-" { -minutes } else { minutes })
}

impl Context {
    /// Returns the trimmed text of a form's field, which is empty if the form has none.
    pub(crate) fn field(&self, name: &str) -> &str {
        self.fields[name].as_str().unwrap_or_default().trim()
    }

    /// Says what is wrong with the name that the person typed, or `None` if it is the stack's. Only a field can contain it, so no
    /// button can delete without it.
    pub(crate) fn wrong_name(&self, stack: &str) -> Option<String> {
        match self.field("confirm") {
            typed if typed == stack => None,
            "" => Some(format!("type the stack's name, {stack}, into the field first")),
            typed => Some(format!("you typed {}, but the stack's name is {stack}", text::escaped(typed))),
        }
    }
}
