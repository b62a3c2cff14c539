//! `ebb leftovers dismiss`. People also use it to save data, so it says when it has not.

use ebb_api::leftovers::dismiss::{DismissRequest, Dismissed};
use ebb_api::payload::KeeperRequest;
use ebb_api::query::{Dates, Leftovers};
use ebb_api::saving::RetainRequest;
use ebb_model::request::json::set;
use ebb_model::request::saving::Risk;
use ebb_model::text::{count, sentence};
use ebb_model::{Request, ResourceId, text};
use ebb_render::actions::accounts_in_words;
use ebb_render::saving::SavingWords;
use ebb_render::view::ProblemGroup;
use serde_json::json;

use super::table::TablePurpose;
use super::{Filter, by_stack, entries, find, is_complete, show, similar_stacks, tell_what_is_missing};
use crate::accounts::{Answers, OfPlace};
use crate::app::App;
use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;
use crate::{advice, problems, save};

#[derive(clap::Args)]
pub(super) struct DismissArgs {
    /// The stack's name, or a pattern with * and ?
    stack: String,
    /// Only the entry with this name in AWS, or those of this construct path or logical ID
    #[arg(long, value_name = "NAME")]
    name: Vec<String>,
    /// Do not ask
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    filter: Filter,
}

/// Runs `ebb leftovers dismiss`: shows the matching entries, asks, and dismisses them.
pub(super) async fn dismiss(args: &DismissArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    let DismissArgs { stack, name, yes, filter } = args;
    let answers = find(Some(stack), name, filter, Dates::Omitted, app).await?;
    if let Some(unknown) = name.iter().find(|name| !entries(&answers).any(|left| left.has_name(name))) {
        answers.tell_refusals(screen);
        tell_what_is_missing(&answers, screen);
        tell_nothing_saved(args, &answers, app, screen).await;
        return Err(Error::invalid(format!("nothing was changed: no entry has the name {}", text::display(unknown))));
    }
    let code = show(&answers, Some(stack), TablePurpose::Dismissal, screen);
    let shown = entries(&answers).count();
    if entries(&answers).any(|left| left.entry.is_begun_create() && !left.entry.facts.needs.is_empty()) {
        screen.warn(
            "after this, a sweep can delete the key of data whose name is unknown. If you want that data, dismiss its key, too",
        );
    }
    if shown > 0 && !yes {
        screen.unsaved(stack, if_not_confirmed(&answers, app));
        screen.confirm(&format!("dismiss {} of {stack}", count(shown, "leftover")), stack).await?;
        screen.unsaved(stack, Vec::new());
    }
    let Dismissed { dismissed, risks } = send(&answers, app, screen).await?;
    let mut message = format!("{} dismissed; nothing in AWS was changed", count(dismissed, "leftover"));
    let accounts = Vec::from_iter(answers.found.iter().map(|found| app.account_of(&found.place).to_owned()));
    if !accounts.is_empty() {
        message += &format!(" ({})", accounts_in_words(&accounts));
    }
    if !is_complete(&answers) {
        message += ". That may not be all that matches, because Ebb's answer was not complete";
    }
    screen.text("", sentence(&message));
    if dismissed == 0 {
        tell_nothing_saved(args, &answers, app, screen).await;
    } else if dismissed < shown {
        screen
            .warn("the list has changed meanwhile, so this has not saved the other entries. `ebb leftovers` shows what is left");
    } else if risks.is_empty() {
        screen.text("", "No schedule deletes a dismissed leftover.");
    }
    let result = if dismissed == 0 { "NothingToDo" } else { "Dismissed" };
    let mut json = json!({"result": result, "exitCode": code, "message": message, "dismissed": dismissed, "accounts": accounts});
    set(&mut json, "risks", risks);
    screen.json(&json);
    Ok(code)
}

/// The commands that would save the data among the entries.
fn if_not_confirmed(answers: &Answers<Leftovers>, app: &App) -> Vec<ProblemGroup> {
    let ebb = advice::brief(&app.global, &app.installation.account, None);
    let mut groups = Vec::new();
    for OfPlace { place, answer, .. } in &answers.found {
        for (stack, leftovers) in by_stack(answer) {
            let data = leftovers.iter().filter(|left| left.entry.is_data_for_choices() && !left.entry.is_saved());
            let ids: Vec<String> = data.map(|left| left.entry.name_in_run()).collect();
            let request = Request { retain_resources: ids, ..place.request_for(&stack.stack, &stack.region) };
            groups.extend(SavingWords { ebb: &ebb, request: &request }.nothing_saved());
        }
    }
    groups
}

/// Dismisses all entries in the answers, stack by stack, and returns their number and the risks. Tells of each risk at once,
/// because a stop is urgent.
async fn send(answers: &Answers<Leftovers>, app: &App, screen: &Screen) -> Result<Dismissed> {
    let mut dismissed = 0;
    let mut risks: Vec<Risk> = Vec::new();
    for OfPlace { place, answer, .. } in &answers.found {
        for (stack, leftovers) in by_stack(answer) {
            let entries = leftovers.iter().map(|left| left.entry.key()).collect();
            let request = DismissRequest { place: place.clone(), stack: stack.clone(), entries };
            let mut answer: Dismissed = app.change(&KeeperRequest::Dismiss(request)).await?;
            answer.risks.retain(|risk| !risks.contains(risk));
            if !answer.risks.is_empty() {
                let words = SavingWords { ebb: &advice::ebb(&app.global), request: &Request::new(&stack.stack) };
                problems::print_from_top(&[words.at_risk(&answer.risks)], screen);
            }
            dismissed += answer.dismissed;
            risks.extend(answer.risks);
        }
    }
    Ok(Dismissed { dismissed, risks })
}

/// Says that nothing was saved, and how to save the data or which stack may be meant. The stack may still be deployed, or its
/// name may be mistyped. The installation knows both.
async fn tell_nothing_saved(args: &DismissArgs, answers: &Answers<Leftovers>, app: &App, screen: &Screen) {
    let mut stack = args.stack.as_str();
    let mut resources = args.name.clone();
    // People write `Shop/Carts` for a resource of a stack.
    if resources.is_empty()
        && let Some(ResourceId { stack: before_slash, logical_id: name }) = ResourceId::parse(stack)
    {
        stack = before_slash;
        resources.push(name.to_owned());
    }
    let mut groups = Vec::new();
    // Whoever filters by kind or age does not mean all data, and a choice lasts.
    let is_clear = !resources.is_empty() || args.filter.kind.is_empty() && args.filter.older_than.is_none();
    let asked: &[_] = if is_clear { &answers.found } else { &[] };
    for OfPlace { place, .. } in asked {
        let region = args.filter.at.stack_region.clone();
        let request =
            RetainRequest { place: place.clone(), stack: stack.to_owned(), region, resources: resources.clone(), dry_run: true };
        if let Ok(answer) = save::ask(&request, app).await {
            groups.extend(save::in_words(&request, &answer, &app.global, &app.installation.account));
        }
    }
    groups.dedup();
    problems::print_from_top(&groups, screen);
    if groups.is_empty() {
        let similar = similar_stacks(stack, &args.filter, app).await.filter(|names| names != stack);
        let hint = similar.map(|names| format!(" Did you mean {names}?")).unwrap_or_default();
        screen.text("", format!("Nothing was saved by this command.{hint} `ebb save` also saves the data of a deployed stack."));
    }
}
