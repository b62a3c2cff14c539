//! The effects as a part of a page: of the report, or of the dashboard.

#[cfg(test)]
mod tests;

use ebb_engine::plan::{Affected, EffectGroup};
use ebb_model::message::with_flags;
use ebb_model::request::label;
use ebb_model::text;
use ebb_model::text::sentence;
use maud::{Markup, html};

use crate::page::construct_path;

/// How many resources of a harmless effect a page names.
const MAX_NAMES: usize = 12;

/// Returns the effects as HTML: a heading and a list of resources for each group.
pub fn page(groups: &[EffectGroup], stack: &str) -> Markup {
    html! { @for group in groups { h3 { (title(&group.what)) } (list(group, stack)) } }
}

/// Turns the description of an effect into a heading, without `These are` and the full stop.
fn title(what: &str) -> String {
    sentence(&text::display(what.strip_prefix("These are ").unwrap_or(what))).trim_end_matches('.').to_owned()
}

/// Lists the resources of an effect: all known ones if it is harmful, and otherwise at most `MAX_NAMES`. It counts the others.
fn list(group: &EffectGroup, stack: &str) -> Markup {
    let shown = if group.kind.is_harmful() { group.resources.len() } else { group.resources.len().min(MAX_NAMES) };
    html! {
        ul {
            @for affected in &group.resources[..shown] { li { (item(affected, stack)) } }
            @if group.count > shown { li { "and " (group.count - shown) " more" } }
        }
    }
}

/// Returns the HTML for one affected resource: its logical ID, and its construct path, type, name and explanation if it has them.
fn item(affected: &Affected, stack: &str) -> Markup {
    html! {
        b { (text::display(label::logical_id(stack, &affected.id))) }
        (construct_path(affected.construct_path.as_deref()))
        @if let Some(name) = &affected.resource_type { " " span.small.soft { (text::display(label::short_type(name))) } }
        @if let Some(name) = &affected.name { " " code { (text::display(name)) } }
        @if let Some(why) = affected.explanation() { ": " (sentence(&with_flags(&why))) }
    }
}
