//! The times in which a pull request had the label that keeps its preview.
//!
//! <https://docs.github.com/en/rest/using-the-rest-api/issue-event-types#labeled>

use ebb_model::Instant;
use ebb_model::pull_request::{KEEP_LABEL, Labelled};
use serde::Deserialize;

use crate::reply::instant;
use crate::{GitHub, NoAnswer};

const WHAT: &str = "when this pull request had its labels";

#[derive(Deserialize)]
pub(crate) struct Label {
    name: String,
}

impl Label {
    pub(crate) fn keeps_the_preview(&self) -> bool {
        self.name.eq_ignore_ascii_case(KEEP_LABEL)
    }
}

#[derive(Deserialize)]
struct Event {
    event: String,
    created_at: Option<String>,
    label: Option<Label>,
}

struct Change {
    at: Instant,
    is_added: bool,
}

impl GitHub {
    /// The earliest comes first.
    pub async fn times_with_label(&self, number: u64) -> Result<Vec<Labelled>, NoAnswer> {
        let events = self.all_pages(number, "events", WHAT).await?;
        let mut times: Vec<Labelled> = Vec::new();
        for change in changes(events).ok_or(NoAnswer::Unreadable { what: WHAT })? {
            let running = times.last_mut().filter(|time| time.until.is_none());
            match (running, change.is_added) {
                (None, true) => times.push(Labelled { from: change.at, until: None }),
                (Some(time), false) => time.until = Some(change.at),
                _ => {}
            }
        }
        Ok(times)
    }
}

fn changes(events: Vec<Event>) -> Option<Vec<Change>> {
    let mut changes = Vec::new();
    for event in events {
        let is_added = event.event == "labeled";
        if (is_added || event.event == "unlabeled") && event.label?.keeps_the_preview() {
            changes.push(Change { at: instant(&event.created_at?)?, is_added });
        }
    }
    // The sort is stable, so changes within one second stay in GitHub's order.
    changes.sort_by_key(|change| change.at);
    Some(changes)
}
