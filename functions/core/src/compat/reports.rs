//! Adds the old names to the reports in the bucket.

use serde_json::Value;

use super::names::{CODES, REPORT, REPORT_ROW, STATUSES, add_old_fields, items, to_old_value};
use crate::RunRecord;
use crate::base::compatibility::Compatibility;

impl Compatibility {
    /// The JSON report of a run, with the fields that cfb42a1 has.
    pub fn report(self, mut report: Value, record: &RunRecord) -> Value {
        add_old_fields(Some(&mut report), REPORT);
        // cfb42a1 always names a step.
        if let Some(steps) = report.get_mut("todo").and_then(Value::as_array_mut).filter(|steps| steps.is_empty()) {
            steps.push("nothing".into());
        }
        for resource in items(&mut report, "/resources") {
            add_old_fields(Some(resource), REPORT_ROW);
            if let Some(row) = resource["id"].as_str().and_then(|id| record.resources.get(id)) {
                // No release makes a second attempt within one run.
                let attempts = u64::from(row.started_at > 0);
                for (name, number) in [("wave", row.wave), ("attempts", attempts), ("workedMs", row.ms)] {
                    if number > 0 {
                        resource[name] = number.into();
                    }
                }
            }
            if self == Compatibility::Cfb42a1 {
                to_old_value(resource.get_mut("outcome"), STATUSES);
                to_old_value(resource.get_mut("code"), CODES);
            }
        }
        report
    }

    /// The JSON report of a sweep's location, with the fields that cfb42a1 has.
    pub fn sweep_report(self, mut report: Value) -> Value {
        self.sweep(&mut report);
        report
    }
}
