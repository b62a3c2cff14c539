//! How a location of a sweep ended.

use ebb_model::aws::links;
use ebb_model::text;
use serde::{Deserialize, Serialize};

use crate::ReportFiles;
use crate::stack_order::group::Group;
use crate::sweep::payload::Selected;
use crate::sweep::{Selection, Sweep};

#[derive(Clone, Debug)]
pub struct LocationOutcome {
    pub selected: Selected,
    /// The selection itself and the groups, unless the location or its objects could not be read.
    pub read: Option<(Selection, Vec<Group>)>,
    pub reported: bool,
}

impl LocationOutcome {
    /// Returns the location's number, or `None` for the only location of a sweep.
    pub(super) fn number(&self, sweep: &Sweep) -> Option<usize> {
        (sweep.locations.len() > 1).then_some(self.selected.location)
    }

    pub(super) fn account(&self, sweep: &Sweep) -> String {
        let found = self.selected.bucket_location.as_ref();
        found.map_or_else(|| sweep.account(self.selected.location), |found| found.account.clone())
    }
}

/// A location and its result. If it could not be read, the values come from the request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct LocationReport {
    /// Its account.
    pub account: String,
    /// The regions that the request names; empty for all.
    pub regions: Vec<String>,
    /// The state bucket.
    pub bucket: Option<String>,
    /// The state prefix.
    pub prefix: Option<String>,
    /// How many stacks were chosen.
    pub chosen: usize,
    /// How many were not.
    pub excluded: usize,
    /// The list of chosen stacks: `s3://bucket/key`.
    pub selection: Option<String>,
    /// Its report.
    pub report: Option<ReportFiles>,
    /// Why it could not be read: the error's name.
    pub error: Option<String>,
    /// The error's message.
    pub message: Option<String>,
}

impl LocationReport {
    pub(super) fn from_outcome(sweep: &Sweep, location: &LocationOutcome) -> Self {
        let selected = &location.selected;
        let found = selected.bucket_location.as_ref();
        let uri = |key: String| found.map(|found| format!("s3://{}/{key}", found.bucket));
        let request = sweep.locations.get(selected.location);
        let html = uri(sweep.report_page_key(selected.location));
        let url = found.zip(html.as_ref()).and_then(|(found, html)| links::object(&sweep.execution, &found.bucket_region, html));
        LocationReport {
            account: location.account(sweep),
            regions: request.map(|request| request.select.regions.clone()).unwrap_or_default(),
            bucket: found.map(|found| found.bucket.clone()).or_else(|| request.and_then(|request| request.bucket.clone())),
            prefix: request.map(|request| request.prefix.clone()),
            chosen: selected.chosen,
            excluded: selected.excluded,
            selection: if selected.error.is_none() { uri(sweep.selection_key(selected.location)) } else { None },
            report: location.reported.then(|| ReportFiles { json: uri(sweep.report_key(selected.location)), html, url }),
            error: selected.error.clone(),
            message: selected.message.clone(),
        }
    }

    /// Where it is: account, regions, bucket and prefix.
    pub fn place(&self) -> String {
        let account = if self.account.is_empty() { "unknown" } else { &self.account };
        let regions = match self.regions.len() {
            0 => String::new(),
            1 => format!(", region {}", self.regions[0]),
            _ => format!(", regions {}", self.regions.join(" ")),
        };
        let part = |name: &str, value: &Option<String>| {
            value.as_ref().filter(|value| !value.is_empty()).map(|value| format!(", {name} {value}")).unwrap_or_default()
        };
        text::display(&format!("account {account}{regions}{}{}", part("bucket", &self.bucket), part("prefix", &self.prefix)))
    }
}
