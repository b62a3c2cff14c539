//! `delete-everything` overrides the template, but never a person. So it switches off the deletion protection of data only if the
//! recorded properties have that, too. cdkd's `observedProperties` do not count, because it copies there whatever AWS says.

use ebb_catalog::parts::is_store;
use ebb_catalog::registry;
use ebb_model::{Resource, Run, json};
use serde_json::Value;

use super::can_be_protected;

/// Says whether the run leaves the resource if AWS shows a deletion protection.
pub fn yields_to_protection(resource: &Resource, run: &Run) -> bool {
    let name = &resource.resource_type;
    run.options.spares_protection_by_hand() && is_store(name) && can_be_protected(name) && !is_protected_by_template(resource)
}

/// Says whether the recorded properties switch a deletion protection on.
pub fn is_protected_by_template(resource: &Resource) -> bool {
    if let Some(protection) = registry::find(&resource.resource_type).and_then(|found| found.protection)
        && resource.properties.get(protection.property) == Some(&protection.on)
    {
        return true;
    }
    // A global table has the property in its replicas, and a user pool says `ACTIVE`.
    let replicas = resource.properties.get("Replicas").map(json::items).unwrap_or_default();
    let mut properties = resource.properties.iter().chain(replicas.iter().filter_map(Value::as_object).flatten());
    properties.any(|(name, value)| name.starts_with("DeletionProtection") && is_on(value))
}

fn is_on(value: &Value) -> bool {
    *value == true || value.as_str().is_some_and(|text| text.eq_ignore_ascii_case("true") || text == "ACTIVE")
}

#[cfg(test)]
mod tests {
    use ebb_model::StackKey;
    use ebb_model::cdkd::state::bare_row;
    use serde_json::json;

    use super::*;

    #[test]
    fn only_data_whose_template_has_no_protection_yields_and_only_to_delete_everything() {
        let yields = |resource_type: &str, properties: Value, options: &Value| {
            let mut resource =
                bare_row("It", resource_type, "it").to_resource(&StackKey::new("cdkd", "S", "us-east-1"), true).unwrap();
            resource.properties = serde_json::from_value(properties).unwrap();
            yields_to_protection(&resource, &Run { options: serde_json::from_value(options.clone()).unwrap(), ..Run::default() })
        };
        let mut options = json!({"removeProtection": true, "madeWithin": {"from": 1, "until": 2}});
        for (resource_type, properties, expected) in [
            ("AWS::DynamoDB::Table", json!({}), true),
            ("AWS::DynamoDB::Table", json!({"DeletionProtectionEnabled": false}), true),
            ("AWS::DynamoDB::Table", json!({"DeletionProtectionEnabled": "***"}), true),
            ("AWS::DynamoDB::Table", json!({"DeletionProtectionEnabled": true}), false),
            ("AWS::DynamoDB::GlobalTable", json!({"Replicas": [{"DeletionProtectionEnabled": true}]}), false),
            ("AWS::RDS::DBInstance", json!({"DeletionProtection": "true"}), false),
            ("AWS::Cognito::UserPool", json!({"DeletionProtection": "INACTIVE"}), true),
            ("AWS::Cognito::UserPool", json!({"DeletionProtection": "ACTIVE"}), false),
            ("AWS::ElasticLoadBalancingV2::LoadBalancer", json!({}), false),
        ] {
            assert_eq!(yields(resource_type, properties.clone(), &options), expected, "{resource_type} {properties}");
        }
        assert!(!yields("AWS::DynamoDB::Table", json!({}), &json!({"removeProtection": true})));
        options["pullRequest"] = json!({"repository": 1, "number": 2, "removesAnyProtection": true});
        assert!(!yields("AWS::DynamoDB::Table", json!({}), &options));
    }
}
