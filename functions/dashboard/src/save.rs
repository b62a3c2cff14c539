//! Saves data for good, as `ebb save` does. The lock-keeper writes the choice.

use ebb_api::payload::KeeperRequest;
use ebb_api::query::Place;
use ebb_api::saving::{RetainAnswer, RetainRequest};
use ebb_model::Request;
use ebb_render::command::Ebb;
use ebb_render::saving::{SAVING_HAS_FAILED, SavingWords};
use ebb_service::overview::site::Site;

use crate::prelude::*;
use crate::{change, stop};

/// Renders the button that saves a resource, or nothing for a viewer. `resource` is its ID in a request, and `name` what people
/// read.
pub(crate) fn button(stack: &StackRef, resource: &str, name: &str, widget: &Widget<'_>) -> Markup {
    let question =
        format!("Save {} of {} for good? No sweep deletes it after that.", text::display(name), widget.words(stack).title());
    let action = Action::Save { stack: stack.clone(), resource: resource.to_owned() };
    html! { @if widget.settings.operates { (widget.after_question("Save", "", &action, &question)) } }
}

/// Renders the warning that a teardown can still delete the stack's saved data. `None` unless one may be running.
pub(crate) async fn warning_of_teardown(stack: &StackRef, site: &Site, widget: &Widget<'_>) -> Option<Markup> {
    let name = text::display(&stack.stack);
    let lead = match site.has_teardown(stack, widget.now).await {
        Ok(false) => return None,
        Ok(true) => format!("a teardown of {name} is running"),
        Err(_) => format!("Ebb cannot tell whether a teardown of {name} is running"),
    };
    Some(widget.message(Tone::Bad, &format!("{lead}. It can still delete what someone has saved since its start. {}", stop::HOW)))
}

/// Asks the lock-keeper to save the resource, and renders the answer with its risks.
pub(crate) async fn save(stack: &StackRef, resource: &str, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let request = RetainRequest {
        place: Place::default(),
        stack: stack.stack.clone(),
        region: Some(stack.region.clone()),
        resources: vec![resource.to_owned()],
        dry_run: false,
    };
    let answer = change::ask(&KeeperRequest::Retain(request), deps).await;
    let RetainAnswer { saving, .. } = answer.map_err(|error| has_failed(SAVING_HAS_FAILED, &error))?;
    // The dashboard has buttons in place of the commands.
    let groups = SavingWords { ebb: &Ebb::default(), request: &Request::from(stack) }.for_saving(&saving);
    Ok(html! {
        h2 { (stack.stack) }
        p.small.soft { (widget.place(&stack.region)) }
        @for group in &groups {
            div.card.(if saving.is_complete() { Tone::Good } else { Tone::Bad }.class()) {
                h3 { (group.title) }
                @for entry in &group.entries { p { (entry.text) @for line in &entry.details { br; (line) } } }
            }
        }
        @if saving.risks.iter().any(|risk| !risk.is_of_lifecycle) { p { (sentence(stop::HOW)) " Then check the data in AWS." } }
        @if saving.risks.is_empty() && saving.chosen.iter().any(|data| !data.is_leftover) {
            p { (widget.link("Back to the stack", "", &Action::ShowStack(stack.clone()), Display::Popup)) }
        }
    })
}
