//! What most widgets need.

pub(crate) use ebb_api::tone::Tone;
pub(crate) use ebb_model::text::{count, sentence};
pub(crate) use ebb_model::time::words::{duration, roughly};
pub(crate) use ebb_model::{Result, RunError, RunResult, StackRef, text};
pub(crate) use ebb_render::page::{bullets, construct_path};
pub(crate) use ebb_service::overview::OverviewDeps;
pub(crate) use ebb_store::try_at_once;
pub(crate) use maud::{Markup, html};

pub(crate) use crate::action::{Action, Context};
pub(crate) use crate::widget::{Display, Widget, has_failed, left_resource, said};
