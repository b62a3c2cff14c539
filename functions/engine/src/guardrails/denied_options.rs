//! The parameter `DenyOptions`: fields that no request may set.

use ebb_model::cause::refusal::Choice;
use ebb_model::{Options, Refusal, RequestOption, Result};

use super::{Guardrails, refused};

const CONFIRM_RESOURCES: &str = RequestOption::ConfirmResources.field();
pub(super) const DELETE_RETAINED: &str = RequestOption::DeleteRetained.field();

/// The fields of [`RequestOption::DENIABLE`].
pub const DENIABLE: &[&str] = &{
    let mut fields = [""; RequestOption::DENIABLE.len()];
    let mut n = 0;
    while n < fields.len() {
        fields[n] = RequestOption::DENIABLE[n].field();
        n += 1;
    }
    fields
};

impl Guardrails {
    pub fn denies_option(&self, name: &str) -> bool {
        self.denied_options.iter().any(|denied| denied == name)
    }

    /// The fields that no request for the stack may set, so that no advice names them.
    pub fn forbidden_options(&self, stack: &str) -> Vec<String> {
        // A request with `deleteRetained` needs `deleteData`.
        let spares_retained = !self.allows_deleting_retained(stack) || self.denies_option(RequestOption::DeleteData.field());
        let is_forbidden = |name: &&&str| self.denies_option(name) || (**name == DELETE_RETAINED && spares_retained);
        DENIABLE.iter().filter(is_forbidden).map(|name| (*name).to_owned()).collect()
    }

    /// Refuses the options of a teardown or a sweep if they set one that `DenyOptions` lists. `madeWithin` counts as
    /// `confirmResources`, because it deletes orphans.
    pub fn check_denied_options(&self, options: &Options) -> Result<()> {
        self.refuse_denied(options.given().map(|(name, _)| name))?;
        if options.made_within.is_some() {
            self.check_ending_choice("deleting the orphans of a preview")?;
        }
        Ok(())
    }

    /// Refuses a teardown that has `confirmResources` if `DenyOptions` lists that field.
    pub(super) fn check_confirming(&self, resources: &[String]) -> Result<()> {
        self.refuse_denied((!resources.is_empty()).then(|| CONFIRM_RESOURCES.to_owned()).into_iter())
    }

    /// Refuses `what`, which ends a choice without `confirmResources`, if `DenyOptions` lists that field. Otherwise that would be
    /// a way past the parameter.
    pub fn check_ending_choice(&self, what: &str) -> Result<()> {
        if !self.denies_option(CONFIRM_RESOURCES) {
            return Ok(());
        }
        Err(refused(Refusal::DenyOptions, &format!("{what} counts as `{CONFIRM_RESOURCES}`, which no request may set")))
    }

    /// Refuses the `given` options that `DenyOptions` lists, and offers the same request without them.
    fn refuse_denied(&self, given: impl Iterator<Item = String>) -> Result<()> {
        let denied: Vec<String> = given.filter(|name| self.denies_option(name)).collect();
        if denied.is_empty() {
            return Ok(());
        }
        let named = Vec::from_iter(denied.iter().map(|name| format!("`{name}`"))).join(" or ");
        let what = format!("no request may set {named}, so take that out of the input");
        Err(refused(Refusal::DenyOptions, &what).or_choose(without(denied.iter().map(String::as_str))))
    }
}

/// Returns the choice to send the same request without these options. Without `deleteData`, it also drops `deleteRetained`.
pub(super) fn without<'a>(options: impl IntoIterator<Item = &'a str>) -> Choice {
    let off = |choice: Choice, option| match option {
        CONFIRM_RESOURCES => choice.and(option, Vec::<String>::new()),
        _ if option == RequestOption::DeleteData.field() => choice.and(option, false).and(DELETE_RETAINED, false),
        _ => choice.and(option, false),
    };
    options.into_iter().fold(Choice { effect: "To start without that".to_owned(), set: serde_json::Map::new() }, off)
}

#[cfg(test)]
mod tests {
    use ebb_model::Request;
    use serde_json::json;

    use super::super::tests::guardrails;
    use super::*;

    #[test]
    fn no_advice_names_an_option_that_is_forbidden() {
        use ebb_model::{Code, Remedy, RunResult};
        let error_advice = [Remedy::DeleteData, Remedy::SkipFinalSnapshot].map(Remedy::advice);
        for option in DENIABLE {
            let all_advice = Code::ALL.iter().filter_map(|code| code.advice()).chain(error_advice);
            let texts = all_advice.map(|advice| advice.allowed(|other| other != *option));
            let texts = texts.chain(Refusal::ALL.iter().map(|refusal| refusal.next_step()));
            for text in texts.chain(RunResult::ALL.iter().map(|result| result.next_step())) {
                assert!(!text.contains(option), "{option}: {text}");
            }
        }
    }

    #[test]
    fn delete_retained_is_forbidden_unless_both_parameters_allow_it() {
        let forbidden = |vars: &[(&str, &str)]| guardrails(vars).unwrap().forbidden_options("Pr-1~Db");
        let allowed = ("EBB_ALLOW_DELETE_RETAINED", "Pr-*");
        assert_eq!(forbidden(&[]), ["deleteRetained"]);
        assert_eq!(forbidden(&[allowed]), [""; 0]);
        assert_eq!(forbidden(&[allowed, ("EBB_DENY_OPTIONS", "deleteData")]), ["deleteData", "deleteRetained"]);
    }

    fn check(denied: &str, field: &str) -> Result<()> {
        let mut request = json!({"stack": "S", "confirm": "S", "deleteData": field == "deleteRetained"});
        request[field] = if field.ends_with("Resources") { json!(["Table"]) } else { json!(true) };
        let guardrails = guardrails(&[("EBB_DENY_OPTIONS", denied), ("EBB_ALLOW_DELETE_RETAINED", "*")]).unwrap();
        guardrails.check_request(&Request::parse(&request.to_string()).unwrap(), "123456789012")
    }

    #[test]
    fn a_denied_option_is_refused_and_the_others_are_not() {
        for denied in DENIABLE {
            let message = check(denied, denied).unwrap_err().message;
            assert!(message.starts_with(&format!("DenyOptions: no request may set `{denied}`")), "{message}");
            assert_eq!(check("", denied), Ok(()));
        }
        assert_eq!(check("deleteData, purgeEvents", "removeProtection"), Ok(()));
        for way_out in ["skipGuarded", "retainResources"] {
            assert_eq!(check(&DENIABLE.join(","), way_out), Ok(()));
        }
    }

    #[test]
    fn made_within_counts_as_a_confirmation() {
        let input = json!({"stack": "S", "confirm": "S", "madeWithin": {"from": 1, "until": 2}});
        let request = Request::parse(&input.to_string()).unwrap();
        assert_eq!(request.to_json(), input);
        let check = |denied| guardrails(&[("EBB_DENY_OPTIONS", denied)]).unwrap().check_request(&request, "123456789012");
        assert_eq!(check("purgeEvents"), Ok(()));
        assert!(check("confirmResources").unwrap_err().message.contains("counts as `confirmResources`"));
    }

    #[test]
    fn every_option_that_deletes_more_can_be_denied() {
        let template = include_str!("../../../../infra/template.source.yaml");
        assert!(template.contains(&format!("^$|^({})$", DENIABLE.join("|"))), "the AllowedPattern of DenyOptions");
        for name in schemars::schema_for!(Options).to_value()["properties"].as_object().unwrap().keys() {
            let deletes_no_more = ["skipGuarded", "lockWait", "resourceTimeout"].contains(&name.as_str());
            assert_ne!(DENIABLE.contains(&name.as_str()), deletes_no_more, "{name} belongs into one of the two lists");
        }
    }
}
