//! Lets one refusal name every parameter that a request lacks, with the values that would allow it. Each change of a parameter is
//! an update of Ebb's stack, so an administrator should need only one.

use ebb_model::cause::detail::Allowing;
use ebb_model::text::glob;
use ebb_model::{ErrorDetail, Refusal, Request, Result, RunError, root_of, text};

use super::{Guardrails, with_allowed};

impl Guardrails {
    /// Checks the stack, the options, the region and the role of a request. The first cause is the refusal, which names the others.
    pub fn check_allowed(&self, request: &Request) -> Result<()> {
        let Request { stack, options, .. } = request;
        let checks = [
            self.check_stack(stack),
            self.check_denied_options(options),
            if options.delete_retained { self.check_deleting_retained(stack) } else { Ok(()) },
            self.check_confirming(&request.confirm_resources),
            request.region.as_deref().map_or(Ok(()), |region| self.check_region(region)),
            self.check_target(request.target.as_ref()),
        ];
        let mut causes = checks.into_iter().filter_map(Result::err);
        let Some(mut refusal) = causes.next() else { return Ok(()) };
        // Someone has decided that this stack stays, so Ebb does not help to allow it.
        if refusal.is(Refusal::DenyStacks) {
            return Err(refusal);
        }
        for cause in causes {
            add_cause(&mut refusal, cause);
        }
        Err(refusal)
    }

    /// The same guardrails, if they allowed every stack and region, also for `deleteRetained`. What they deny, they still deny.
    /// It is for a look at the state of a refused stack, and never for a run.
    pub fn allowing_all(&self) -> Guardrails {
        let allow = glob::exact(&["*".to_owned()]).unwrap_or_default();
        Guardrails { allow, regions: Vec::new(), ..self.allowing_delete_retained() }
    }

    /// Returns the value of `AllowDeleteRetained` that would name the stack, too. `None` if the stack needs none.
    pub fn value_to_delete_retained(&self, stack: &str) -> Option<String> {
        (!self.allows_deleting_retained(stack)).then(|| with_allowed(&self.delete_retained_patterns, root_of(stack)))
    }
}

/// Notes in the `refusal` that this `value` of its `parameter` would end it. A value that a message would cut or alter is left out,
/// because setting it would drop what the parameter allows today.
pub(super) fn allowed_by(refusal: RunError, parameter: Refusal, value: String) -> RunError {
    if text::display(&value) != value {
        return refusal;
    }
    let allowing = Allowing { parameters: [(parameter.to_string(), value)].into(), for_retained: None };
    RunError { detail: ErrorDetail::NotAllowed(Box::new(allowing)), ..refusal }
}

fn add_cause(refusal: &mut RunError, cause: RunError) {
    let what = cause.message.split(". Ebb's administrator").next().unwrap_or_default();
    refusal.add_note(&format!("It is also refused by {what}"));
    // A request without the first cause would only meet this one.
    refusal.choices.clear();
    match (&mut refusal.detail, cause.detail) {
        (ErrorDetail::NotAllowed(allowing), ErrorDetail::NotAllowed(more)) => allowing.parameters.extend(more.parameters),
        (ErrorDetail::None, detail) => refusal.detail = detail,
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::tests::guardrails;
    use super::*;

    const ROLE: &str = "arn:aws:iam::210987654321:role/ebb-target";

    fn request(stack: &str) -> Request {
        let fields = json!({"stack": stack, "confirm": stack, "region": "eu-west-1", "deleteData": true, "deleteRetained": true,
            "target": {"roleArn": ROLE}});
        Request::parse(&fields.to_string()).unwrap()
    }

    #[test]
    fn one_refusal_has_the_values_that_allow_the_whole_request() {
        let installed = [("EBB_ALLOW_STACKS", "Dev*"), ("EBB_ALLOWED_REGIONS", "us-east-1"), ("EBB_DENY_STACKS", "Prod*")];
        let refusal = guardrails(&installed).unwrap().check_allowed(&request("Mine")).unwrap_err();
        let ErrorDetail::NotAllowed(allowing) = &refusal.detail else { panic!("{refusal}") };
        let expected = json!({"AllowDeleteRetained": "Mine", "AllowStacks": "Dev*,Mine", "AllowedRegions": "us-east-1,eu-west-1",
            "AllowedTargetRoles": ROLE});
        assert_eq!((refusal.refusal, json!(allowing.parameters)), (Some(Refusal::AllowStacks), expected));
        assert!(allowing.parameters.keys().all(|name| refusal.message.contains(&format!("{name}: "))), "{refusal}");
        Guardrails::from_parameters("ebb", &allowing.parameters).unwrap().check_allowed(&request("Mine")).unwrap();

        let denied = guardrails(&installed).unwrap().check_allowed(&request("Prod")).unwrap_err();
        assert_eq!((denied.refusal, denied.detail), (Some(Refusal::DenyStacks), ErrorDetail::None));
    }
}
