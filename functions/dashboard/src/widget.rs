//! The parts of every answer: the style, messages, and buttons. `maud` escapes every text. CloudWatch removes scripts and
//! frames, and binds a `cwdb-action` to the element before it.

use ebb_api::list::HowFar;
use ebb_api::tone::Tone;
use ebb_engine::outcome::LeftResource;
use ebb_model::id::nesting;
use ebb_model::text::sentence;
use ebb_model::time::words::{ago, day_and_hour};
use ebb_model::{Instant, RunError, StackRef, text};
use ebb_render::actions::StackWords;
use ebb_render::page::nested_style;
pub(crate) use ebb_render::view::said;
use ebb_render::view::why_left;
use ebb_runtime::settings::Settings;
use maud::{Markup, PreEscaped, html};

use crate::action::Action;

const STYLE: &str = include_str!("widget.css");
const MAX_CAUSE: usize = 140;

pub(crate) struct Widget<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) dark: bool,
    pub(crate) now: Instant,
    /// The dashboard's time zone, as its distance from UTC in minutes.
    pub(crate) offset: i32,
}

/// Where CloudWatch shows the answer of a button.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Display {
    Popup,
    Widget,
}

impl Widget<'_> {
    /// Wraps `body` in the style of the dashboard's theme, and returns the HTML.
    pub(crate) fn page(&self, body: &Markup) -> String {
        html! {
            style { (PreEscaped(nested_style("ebb", self.dark, STYLE))) }
            div.ebb.cwdb-no-default-styles { (body) }
        }
        .into_string()
    }

    /// A time, in the time zone of the dashboard.
    pub(crate) fn when(&self, at: Instant) -> String {
        day_and_hour(at, self.now, self.offset)
    }

    /// `4 min ago`, `3 days ago`.
    pub(crate) fn ago(&self, at: Instant) -> String {
        ago(at, self.now)
    }

    /// The dashboard changes only stacks of Ebb's own account.
    pub(crate) fn words<'a>(&'a self, stack: &'a StackRef) -> StackWords<'a> {
        StackWords { stack, account: &self.settings.account }
    }

    /// A message that may begin with the name of this stack.
    pub(crate) fn message_about(&self, stack: &StackRef, tone: Tone, message: &str) -> Markup {
        html! { div.card.(tone.class()) { p { (self.words(stack).sentence(message)) } } }
    }

    /// The line below the title of a window.
    pub(crate) fn place(&self, region: &str) -> String {
        format!("{} · account {}", text::display(region), self.settings.account)
    }

    /// A link that calls this function.
    pub(crate) fn link(&self, label: &str, class: &str, action: &Action, display: Display) -> Markup {
        self.action(label, class, action, display, None)
    }

    /// A link that acts after the person has answered a question.
    pub(crate) fn after_question(&self, label: &str, class: &str, action: &Action, question: &str) -> Markup {
        self.action(label, class, action, Display::Popup, Some(question))
    }

    /// The same for an action whose answer replaces the widget.
    pub(crate) fn in_place_after_question(&self, label: &str, action: &Action, question: &str) -> Markup {
        self.action(label, "", action, Display::Widget, Some(question))
    }

    /// Renders a button that calls this function, and shows the answer in a window.
    pub(crate) fn submit(&self, label: &str, class: &str, action: &Action) -> Markup {
        self.action(label, &format!("button {class}"), action, Display::Popup, None)
    }

    /// Renders a link with the `cwdb-action` that calls this function, after the `question` if there is one.
    fn action(&self, label: &str, class: &str, action: &Action, display: Display, question: Option<&str>) -> Markup {
        let display = if display == Display::Popup { "popup" } else { "widget" };
        // An action has only texts, so it can always be written as JSON.
        let json = serde_json::to_string(action).unwrap_or_default();
        html! {
            // The keyboard does not reach a link without an address.
            button type="button" class=(class) { (label) }
            cwdb-action action="call" display=(display) endpoint=(self.settings.endpoint) confirmation=[question] { (json) }
        }
    }

    /// Renders the message as a sentence in a card of this tone.
    pub(crate) fn message(&self, tone: Tone, message: &str) -> Markup {
        html! { div.card.(tone.class()) { p { (sentence(message)) } } }
    }

    /// Renders the error that nothing was changed, and `what` was wrong.
    pub(crate) fn wrong(&self, what: &str) -> Markup {
        self.message(Tone::Bad, &format!("nothing was changed: {what}"))
    }
}

/// Returns the error of a change with its `consequence` first. The words of AWS do not say what has not happened.
pub(crate) fn has_failed(consequence: &str, error: &RunError) -> RunError {
    error.run_result.because(format!("{consequence}: {}", error.message))
}

/// Renders a row of figures, each with its label.
pub(crate) fn numbers(numbers: &[(String, &str)]) -> Markup {
    html! { div.numbers { @for (number, what) in numbers { div { b { (number) } " " span { (what) } } } } }
}

/// A resource that was not deleted, and why.
pub(crate) fn left_resource(row: &LeftResource) -> Markup {
    html! { (why_left(row, ebb_model::root_of(nesting::stack_of(&row.id)))) }
}

/// The first of a run's `causes` in one line. The browser shows all of them under the pointer.
pub(crate) fn cause(causes: &[String]) -> Markup {
    let first = causes.first().and_then(|first| first.split_inclusive(". ").next()).unwrap_or_default();
    html! {
        div.small.soft title=(causes.join("\n")) {
            (text::cut(first.trim_end(), MAX_CAUSE))
            @if causes.len() > 1 { " The report has more." }
        }
    }
}

/// Renders a progress bar with the share of deleted resources.
pub(crate) fn bar(how_far: &HowFar) -> Markup {
    let percent = 100.0 * how_far.deleted as f64 / how_far.resources.max(1) as f64;
    html! { div.progress { i style=(format!("width:{percent:.1}%")) {} } }
}
