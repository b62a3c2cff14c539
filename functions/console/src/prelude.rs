//! What most widgets need.

pub(crate) use ebb_core::base::page::{Tone, bullets, construct_path, count, duration, roughly, sentence};
pub(crate) use ebb_core::base::text;
pub(crate) use ebb_core::{Millis, Result, RunError, RunResult, StackRef};
pub(crate) use ebb_store::try_at_once;
pub(crate) use maud::{Markup, html};

pub(crate) use crate::Deps;
pub(crate) use crate::action::{Action, Context};
pub(crate) use crate::machines::Machine;
pub(crate) use crate::widget::{Display, Widget, left_resource, said};
