//! Compares a resource in AWS with its record, before the first call that changes it. The name alone proves nothing: someone
//! may have created another resource with the same name, or changed the value that the stack had set.

mod same_value;

use std::time::Duration;

use serde_json::Value;

use crate::cdkd::state::Proof;
use crate::cdkd::unique_id;
use crate::time::words;
use crate::{Code, Context, DeleteError, Instant, ProvisionedBy, Resource, text};

/// The clocks of a service and of S3 may differ by this much.
const CLOCKS_DIFFER: Duration = Duration::from_mins(1);

/// What AWS says about a resource now. What is not set proves nothing.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Current {
    /// When AWS created it. Not for types whose date also changes later, such as buckets and functions.
    pub created_at: Option<Instant>,
    /// An id that AWS never uses again, with the name of the attribute that records it.
    pub unique_id: Option<(&'static str, String)>,
    /// For a table or a database: the ARN of its key.
    pub key: Option<String>,
    /// For a setting: its value in each place where it is set, in the form of the recorded properties.
    pub values: Vec<Value>,
}

impl Current {
    /// Returns an answer that has only the time when AWS created the resource.
    pub fn created(at: Option<Instant>) -> Self {
        Current { created_at: at, ..Current::default() }
    }

    /// Returns an answer with the time of creation and a unique ID, which the state records in `attribute`.
    pub fn unique(at: Option<Instant>, attribute: &'static str, id: &str) -> Self {
        Current { unique_id: Some((attribute, id.to_owned())), ..Current::created(at) }
    }

    /// Returns an answer with the time of creation, and with the unique ID if the type has one.
    /// `id` is the value of the type's attribute in [`ebb_catalog::unique_ids`].
    pub fn identified(resource: &Resource, at: Option<Instant>, id: Option<&str>) -> Self {
        let attribute = ebb_catalog::unique_ids::attribute(&resource.resource_type);
        Current { unique_id: attribute.zip(id.map(str::to_owned)), ..Current::created(at) }
    }

    /// Returns an answer for a type whose unique ID is its time of creation.
    pub fn identified_by_time(resource: &Resource, at: Option<Instant>) -> Self {
        Current::identified(resource, at, at.map(text::iso).as_deref())
    }

    /// Returns an answer with the value of a setting in each place where it is set.
    pub fn setting(values: impl IntoIterator<Item = Value>) -> Self {
        Current { values: values.into_iter().collect(), ..Current::default() }
    }

    /// Refuses a resource that was created again, or a changed setting of something that stays, unless the request confirms it.
    pub fn check(&self, resource: &Resource, ctx: &Context<'_>) -> Result<(), DeleteError> {
        if ctx.run.confirms(resource) {
            return Ok(());
        }
        if !self.has_token_of(resource) {
            let recorded_at = resource.remnant.as_ref().and_then(|remnant| remnant.recorded_at);
            self.check_age(resource, recorded_at.unwrap_or(ctx.deployed_at))?;
        }
        let is_changed = ctx.parent_stays && self.values.iter().any(|value| !has_recorded_value(resource, value));
        let message = "someone has changed it since the deployment, so Ebb leaves it as it is";
        if is_changed { Err(DeleteError::fatal(Code::Changed, message)) } else { Ok(()) }
    }

    /// Refuses a remnant that needs a proof and has none. [`Current::check`] has compared what AWS says; here it has to say something.
    pub fn prove(&self, resource: &Resource) -> Result<(), DeleteError> {
        let Some(remnant) = resource.remnant.as_ref().filter(|remnant| remnant.proof != Proof::NotNeeded) else { return Ok(()) };
        let is_dated = self.created_at.is_some() && remnant.recorded_at.is_some();
        let has_its_id = self.has_token_of(resource) || self.has_recorded_id(resource) == Some(true);
        if is_dated || has_its_id || !self.values.is_empty() {
            return Ok(());
        }
        let message = "nothing shows that the resource with this name is still the one that cdkd created";
        Err(DeleteError::fatal(Code::Unproven, message))
    }

    /// Whether its unique id is the token that cdkd has recorded for a remnant.
    fn has_token_of(&self, resource: &Resource) -> bool {
        let Some(Proof::Needed { token: Some(token) }) = resource.remnant.as_ref().map(|remnant| &remnant.proof) else {
            return false;
        };
        self.unique_id.as_ref().is_some_and(|(_, id)| !id.is_empty() && unique_id::agree(id, token))
    }

    /// Says whether its unique ID is the recorded one, or returns `None` if the two cannot be compared.
    pub fn has_recorded_id(&self, resource: &Resource) -> Option<bool> {
        let (attribute, id) = self.unique_id.as_ref().filter(|(_, id)| !id.is_empty())?;
        unique_id::compare(&unique_id::as_text(resource.attributes.get(*attribute)?)?, id)
    }

    /// Refuses a resource that has another unique ID than the recorded one. If the IDs cannot be compared, it refuses one that
    /// AWS has created after `deployed_at` and a margin. A `deployed_at` of 0 is unknown, and refuses nothing.
    pub fn check_age(&self, resource: &Resource, deployed_at: Instant) -> Result<(), DeleteError> {
        let why = match self.has_recorded_id(resource) {
            Some(true) => return Ok(()),
            Some(false) => "its unique id is not the recorded one".to_owned(),
            None => match self.created_at.filter(|at| deployed_at.is_set() && *at > deployed_at + margin(resource)) {
                None => return Ok(()),
                Some(at) => {
                    format!(
                        "AWS created it on {}, but the stack's state is from {}",
                        words::in_utc(at),
                        words::in_utc(deployed_at)
                    )
                }
            },
        };
        Err(DeleteError::fatal(Code::CreatedAgain, format!("{why}: it is another resource with the same name")))
    }
}

/// How much later than the state AWS may date a resource. With `--no-wait`, cdkd writes the state while AWS still creates it. For
/// Cloud Control, cdkd always waits.
fn margin(resource: &Resource) -> Duration {
    match resource.provisioned_by {
        ProvisionedBy::Sdk => {
            CLOCKS_DIFFER + Duration::from_secs(u64::from(ebb_catalog::find(&resource.resource_type).dated_late))
        }
        ProvisionedBy::CloudControl => CLOCKS_DIFFER,
    }
}

/// Whether the properties that hold a setting's value are the recorded ones. Properties that are not recorded do not count.
/// Nor do cdkd's `observedProperties`: `cdkd drift --accept` writes there whatever someone else has set.
fn has_recorded_value(resource: &Resource, current: &Value) -> bool {
    let Some(setting) = ebb_catalog::registry::setting(&resource.resource_type) else { return true };
    let mut recorded = setting.value.iter().filter_map(|name| Some((name, resource.properties.get(*name)?)));
    recorded.all(|(name, recorded)| same_value::is_same_property(name, recorded, &current[*name]))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn resource(resource_type: &str, properties: Value, attributes: Value) -> Resource {
        Resource {
            stack: "S".into(),
            region: "us-east-1".into(),
            logical_id: "R".into(),
            resource_type: resource_type.into(),
            physical_id: "r".into(),
            properties: properties.as_object().cloned().unwrap_or_default(),
            attributes: attributes.as_object().cloned().unwrap_or_default(),
            provisioned_by: Default::default(),
            snapshot: false,
            typed_leaves: None,
            handler_stack_id: None,
            observed_secrets: Vec::new(),
            locations: Vec::new(),
            remnant: None,
        }
    }

    #[test]
    fn a_unique_id_proves_more_than_a_date() {
        let recorded = resource("AWS::IAM::Role", json!({}), json!({"RoleId": "AROA1"}));
        let masked = resource("AWS::IAM::Role", json!({}), json!({"RoleId": "***"}));
        let deployed_at = Instant::from_millis(1_765_000_000_000);
        let code = |resource: &Resource, id: &str, created_at: Instant| {
            Current::unique(Some(created_at), "RoleId", id).check_age(resource, deployed_at).map_err(|error| error.reason)
        };
        let again = Err(Code::CreatedAgain.into());
        assert_eq!(code(&recorded, "AROA1", deployed_at + Duration::from_mins(15)), Ok(()));
        assert_eq!(code(&recorded, "AROA2", deployed_at - Duration::from_mins(15)), again);
        assert_eq!(code(&masked, "AROA2", deployed_at + CLOCKS_DIFFER), Ok(()));
        assert_eq!(code(&masked, "AROA2", deployed_at + CLOCKS_DIFFER + Duration::from_millis(1)), again);
        assert_eq!(
            Current::created(Some(deployed_at)).check_age(&masked, Instant::EPOCH),
            Ok(()),
            "the state's date is not known"
        );
        assert_eq!(Current::default().check_age(&recorded, deployed_at), Ok(()));
    }

    /// A function has no creation time. cdkd's token is its ARN with the time of its last change.
    #[test]
    fn only_its_token_proves_the_function_of_a_journal() {
        let token = |at: u64| format!("arn:aws:lambda:us-east-1:123456789012:function:r@{at}");
        let remnant = crate::cdkd::state::Remnant {
            origin: crate::cdkd::state::Origin::Journal,
            ..crate::cdkd::state::Remnant::leftover("R", Instant::from_millis(9), Proof::Needed { token: Some(token(5)) })
        };
        let function = Resource { remnant: Some(remnant), ..resource("AWS::Lambda::Function", json!({}), json!({})) };
        let proved = |at| Current::unique(None, "", &token(at)).prove(&function).map_err(|error| error.reason);
        assert_eq!((proved(5), proved(6)), (Ok(()), Err(Code::Unproven.into())));
    }

    #[test]
    fn the_recorded_id_proves_a_remnant_that_has_no_date() {
        let remnant = crate::cdkd::state::Remnant::leftover("R", Instant::from_millis(9), Proof::Needed { token: None });
        let pair = Resource { remnant: Some(remnant), ..resource("AWS::EC2::KeyPair", json!({}), json!({"KeyPairId": "key-1"})) };
        let proved = |id| Current::identified(&pair, None, id).prove(&pair).map_err(|error| error.reason);
        let unproven = Err(Code::Unproven.into());
        assert_eq!([Some("key-1"), Some("key-2"), None].map(proved), [Ok(()), unproven.clone(), unproven]);
    }

    #[test]
    fn aws_may_date_a_database_instance_an_hour_late_if_cdkd_did_not_wait() {
        let deployed_at = Instant::from_millis(1_765_000_000_000);
        let is_own = |resource: &Resource, late: u64| {
            Current::created(Some(deployed_at + Duration::from_secs(late))).check_age(resource, deployed_at).is_ok()
        };
        for name in
            ["AWS::DocDB::DBInstance", "AWS::ElastiCache::CacheCluster", "AWS::Neptune::DBInstance", "AWS::RDS::DBInstance"]
        {
            let instance = resource(name, json!({}), json!({}));
            assert!(is_own(&instance, 217) && is_own(&instance, 3_660) && !is_own(&instance, 3_661), "{name}");
            assert!(!is_own(&Resource { provisioned_by: ProvisionedBy::CloudControl, ..instance }, 61), "{name}");
        }
        assert!(!is_own(&resource("AWS::SQS::Queue", json!({}), json!({})), 61));
    }

    #[test]
    fn only_recorded_properties_are_compared() {
        let route = |properties: Value| resource("AWS::EC2::Route", properties, json!({}));
        let current = json!({"NatGatewayId": "nat-1", "NetworkInterfaceId": "eni-1"});
        assert!(has_recorded_value(&route(json!({"RouteTableId": "rtb-1", "NatGatewayId": "nat-1"})), &current));
        assert!(has_recorded_value(&route(json!({"RouteTableId": "rtb-1"})), &current), "nothing is recorded");
        assert!(!has_recorded_value(&route(json!({"NatGatewayId": "nat-2"})), &current));
        assert!(!has_recorded_value(&route(json!({"GatewayId": "igw-1"})), &current));
    }
}
