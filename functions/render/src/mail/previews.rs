//! The mails about closed previews. One that stays sends one mail, and not one in each night in which its teardown fails again.

use ebb_api::outcome::Outcome;
use ebb_api::previews::ListInNotice;
use ebb_engine::stored::list::Entry;
use ebb_engine::sweep::SweepRequest;
use ebb_model::pull_request::KEEP_LABEL;
use ebb_model::time::words;
use ebb_model::{Instant, RunResult, text};
use serde_json::{Value, json};

use super::kind::MailKind;
use super::subject::subject_line;
use super::{Notification, Subject};
use crate::previews::stack_in_words;

/// Leaves room for a dozen stacks, each with its cause and its commands.
const LONGEST_MESSAGE: usize = 16 * 1024;
/// A state machine takes an input of 256 KiB, in which JSON can double a text.
const LONGEST_MAIL: usize = 96 * 1024;

/// Returns the input for the state machine that sends mails. It has no event, because no execution has ended. `previews` are the
/// numbers of the pull requests, each with its message.
pub fn attention_mail(app: &str, repository: &str, account: &str, previews: &[(u64, &str)]) -> Value {
    let repository = text::brief(repository, 255);
    let room = LONGEST_MESSAGE.min(LONGEST_MAIL / previews.len().max(1));
    let mut messages = Vec::new();
    for (_, message) in previews {
        messages.push(Vec::from_iter(text::cut(message, room).lines().map(text::display)).join("\n"));
    }
    let (what, these) = match previews {
        [(number, _)] => (format!("the preview of pull request {number} needs attention"), "this preview"),
        _ => (format!("{} previews need attention", previews.len()), "these previews"),
    };
    json!({
        "subject": subject_line(&format!("{app}: {repository}"), &what),
        "text": format!(
            "This needs attention.\n\n{}\n\nRepository: {repository}\nAccount: {account}\n\nEbb sends no further mail about \
             {these}, unless the cause changes.\n",
            messages.join("\n\n\n")
        ),
        "attributes": MailKind::Attention.attributes([]),
    })
}

/// The mail that names what cdkd has retained of closed previews, before `delete-everything` deletes it.
#[derive(Default)]
pub struct NoticeMail {
    lists: String,
    resources: usize,
    is_full: bool,
}

impl NoticeMail {
    /// Adds the leftovers of one stack. Returns `false` if the mail has no room for them.
    pub fn add(&mut self, list: &ListInNotice, entries: &[Entry]) -> bool {
        let mut lines = vec![format!("Pull request {}: {}", list.number, stack_in_words(&list.stack))];
        for entry in entries {
            lines.push(format!("  {} {}: {}", entry.noun(), entry.origin().1, entry.physical_id));
        }
        lines.extend(list.commands.iter().map(|command| format!("  {}", text::display(command))));
        let part = lines.join("\n") + "\n\n";
        let fits = self.lists.len() + part.len() <= LONGEST_MAIL;
        if fits {
            self.lists += &part;
            self.resources += entries.len();
        }
        self.is_full |= !fits;
        fits
    }

    /// Returns the input for the state machine that sends mails.
    pub fn finish(self, app: &str, repository: &str, account: &str, notice_ends_at: Instant) -> Value {
        let (repository, date) = (text::brief(repository, 255), words::in_utc(notice_ends_at));
        let resources = text::count(self.resources, "resource");
        let more = if self.is_full { " The next night announces more." } else { "" };
        json!({
            "subject": subject_line(&format!("{app}: {repository}"), &format!("{resources} that cdkd has retained will be deleted")),
            "text": format!(
                "cdkd has destroyed these previews, and has retained {resources}. Their pull requests are closed, so the first night \
                 after {date} deletes them with their data, unless something needs or protects them.{more}\n\nTo spare them for good, \
                 run the commands below them. To get more time, give the pull request the label {KEEP_LABEL}.\n\n{}Repository: \
                 {repository}\nAccount: {account}\n\nEbb sends no further mail before it deletes them.\n",
                self.lists
            ),
            "attributes": MailKind::Notice.attributes([]),
        })
    }
}

/// Says whether this mail is not sent, because `ebb previews delete` has started the sweep with this input, and reports itself
/// what stays. A sweep that has crashed or was stopped still sends its mail.
pub fn is_left_to_command(notification: &Notification, sweep_input: &str) -> bool {
    let closed = SweepRequest::parse(sweep_input).ok().and_then(|request| request.select?.closed);
    let Some(closed) = closed else { return false };
    let result = notification.detail.result;
    if matches!(notification.detail.subject, Subject::Sweep(_)) && matches!(result, RunResult::Error | RunResult::Interrupted) {
        return false;
    }
    if notification.detail.view.outcome == Outcome::NoLeftoverDeleted {
        return true;
    }
    match result {
        // The warnings of a teardown are about what it has left, and the command goes on to delete that.
        RunResult::Deleted | RunResult::LeftoversDeleted => closed.deletes_everything && MailKind::Attention.is_in(notification),
        _ => true,
    }
}
