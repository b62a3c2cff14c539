//! Synthetics. AWS deletes the function and the layers of a canary with it, unless its `ProvisionedResourceCleanup` is `OFF` (API
//! reference, CreateCanary). Then the template wants them to stay.

use crate::prelude::*;

/// CDK's older way to delete them.
const CLEANUP: &str = "Custom::SyntheticsAutoDeleteUnderlyingResources";

/// Returns the function that a canary leaves: only if its cleanup is `OFF`, and the run has no custom resource that deletes it.
pub(crate) async fn left_behind<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    if r.properties.get("ProvisionedResourceCleanup").is_none_or(|cleanup| cleanup != "OFF")
        || cx.inventory.recorded().await?.iter().any(|recorded| recorded.resource_type == CLEANUP)
    {
        return Ok(Vec::new());
    }
    // The API reference of DeleteCanary has the beginning of the name.
    let start: String = unmasked_id(r)?.chars().take(21).collect();
    let function = format!("cwsyn-{start}-{}", r.attributes.get("Id").and_then(Value::as_str).unwrap_or("*"));
    let found = FoundBlocker::new(Class::LeftBehind, format!("the function {function} with its layers"));
    Ok(vec![found.resource("AWS::Lambda::Function", function)])
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::Course;

    use super::*;
    use crate::testing::{Bench, Script};

    async fn left(bench: &Bench) -> Vec<String> {
        let checked = bench.check(&Script::new()).await;
        checked.blockers.staying(true).map(|(identity, _)| identity.physical_id.clone()).collect()
    }

    #[tokio::test]
    async fn the_function_is_a_leftover_if_nothing_cleans_it_up() {
        let canary = |properties| Bench::new("AWS::Synthetics::Canary", "checkout-of-the-web-shop", properties);
        for properties in [json!({}), json!({"ProvisionedResourceCleanup": "AUTOMATIC"})] {
            assert_eq!(left(&canary(properties)).await, [""; 0]);
        }
        let mut bench = canary(json!({"ProvisionedResourceCleanup": "OFF"}));
        bench.resource.attributes.insert("Id".into(), "6a1f".into());
        assert_eq!(left(&bench).await, ["cwsyn-checkout-of-the-web-s-6a1f"]);
        assert_eq!(bench.next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
        bench.inventory.add(CLEANUP, "cleanup", Course::Goes);
        assert_eq!(left(&bench).await, [""; 0]);
    }
}
