//! Finds the entries that end although Ebb deletes nothing, and those that need no person until they do.
//!
//! For example, a preview has written to the log group `/team/all`, and `Prod` still does. The teardown of `Prod` will list that
//! group, so the preview's list need not.
//!
//! A retained nested stack is gone when its state is. API Gateway's account setting is gone when its role is, or when API Gateway
//! uses another role.

use ebb_model::Run;
use ebb_model::id::nesting;
use ebb_model::log_groups::LOG_GROUP;

use crate::log_groups::named::{LogTie, NamedLogs};
use crate::stored::list::{Entry, Kind, LeftBy};

impl Entry {
    /// Says whether the leftover is the DNS record that a deleted certificate has left. ACM begins its name with an underscore.
    pub fn is_validation_record(&self) -> bool {
        let has_its_name = self.physical_id.contains("|_") && self.physical_id.ends_with("|CNAME");
        self.cause == Some(LeftBy::LeftBehind) && self.resource_type == "AWS::Route53::RecordSet" && has_its_name
    }

    /// Returns why a run for leftovers ends this entry and leaves its resource in AWS: it has a name that any stack can use, and
    /// Ebb never deletes it. `None` for any other entry.
    pub fn why_left_for_others(&self) -> Option<&'static str> {
        match self.resource_type.as_str() {
            _ if self.is_validation_record() => {
                Some("this validation record stays in its zone, because other certificates may need it")
            }
            _ if self.cause != Some(LeftBy::LeftBehind) => None,
            LOG_GROUP => Some("this log group stays in its region, because other containers may write to it"),
            "AWS::ServiceDiscovery::HttpNamespace" => Some("this namespace stays, because other clusters may use it"),
            _ => None,
        }
    }

    /// Says whether Ebb leaves this resource on purpose, because others can rely on it. It needs no attention.
    pub(super) fn is_routine(&self) -> bool {
        self.why_left_for_others().is_some() || self.resource_type == "AWS::ApiGateway::Account"
    }

    /// Returns the name under which cdkd has the state of a retained nested stack. Any other leftover has none.
    pub fn nested_stack(&self) -> Option<String> {
        let (parent, logical_id) = self.origin();
        let is_nested = self.kind == Kind::Retained && self.resource_type == "AWS::CloudFormation::Stack";
        // The ID of an old copy does not tell that name.
        (is_nested && !logical_id.contains('@')).then(|| nesting::nested_name(parent, logical_id))
    }

    /// Returns why this log group can leave the list: a deployed stack records it, or its teardown will list it. `None` if the
    /// entry says more than that stack's teardown would, such as that someone has dismissed or retained the group.
    pub fn why_handed_over(&self, run: &Run, states: &NamedLogs) -> Option<&'static str> {
        let is_free = self.cause == Some(LeftBy::MadeByAws);
        let needs_confirmation = self.cause == Some(LeftBy::SparedLogs) && self.facts.confirmable && !self.facts.is_only_retained;
        if !(is_free || needs_confirmation) || self.dismissed || self.is_named_by(run) {
            return None;
        }
        let has = |tie: LogTie| states.has_tie(tie, &self.physical_id, &run.region);
        if has(LogTie::Records) {
            return Some("a state records it");
        }
        let will_be_listed = has(LogTie::WritesSpared) || is_free && has(LogTie::WritesOwn);
        will_be_listed.then_some("a deployed stack writes to it, and its teardown will list it")
    }
}
