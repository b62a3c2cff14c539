use ebb_model::{Code, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed};

/// A type, its id, and the path of the one call that deletes it.
const TABLE: [(&str, &str, &str); 6] = [
    ("AWS::ApiGatewayV2::Api", "api1", "/v2/apis/api1 "),
    ("AWS::ApiGatewayV2::Authorizer", "au1", "/v2/apis/api1/authorizers/au1 "),
    ("AWS::ApiGatewayV2::Integration", "int1", "/v2/apis/api1/integrations/int1 "),
    ("AWS::ApiGatewayV2::Route", "rt1", "/v2/apis/api1/routes/rt1 "),
    ("AWS::ApiGatewayV2::Stage", "prod", "/v2/apis/api1/stages/prod "),
    ("AWS::ApiGatewayV2::Stage", "$default", "/v2/apis/api1/stages/%24default "),
];

fn bench(resource_type: &str, id: &str) -> Bench {
    Bench::new(resource_type, id, json!({ "ApiId": "api1" }))
}

#[tokio::test]
async fn every_form_of_an_id_leads_to_one_delete_call() {
    for (resource_type, id, path) in TABLE {
        let mut ids = vec![id.to_owned()];
        if resource_type != "AWS::ApiGatewayV2::Api" {
            ids.extend([format!("api1|{id}"), format!("{id}|api1")]);
        }
        for id in ids.iter().map(String::as_str) {
            let script = Script::new().on(&["DELETE ", path], 204, "");
            assert_eq!(bench(resource_type, id).delete(&script).await, Ok(Progress::DELETED), "{resource_type} {id}");
            script.assert_done();
        }
    }
}

/// The code is the same whether the part or its API is missing.
#[tokio::test]
async fn a_part_of_a_deleted_api_counts_as_deleted() {
    for (resource_type, id, path) in TABLE {
        let script = Script::new().json_error(&["DELETE ", path], "NotFoundException", "Unable to find Api by ID api1");
        assert_eq!(bench(resource_type, id).delete(&script).await, Ok(Progress::AlreadyGone), "{resource_type}");
    }
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    for (resource_type, id, api, code) in [
        ("AWS::ApiGatewayV2::Api", "", Value::Null, Code::MalformedPhysicalId),
        ("AWS::ApiGatewayV2::Api", "***", Value::Null, Code::MaskedAddress),
        ("AWS::ApiGatewayV2::Authorizer", "au1", json!("***"), Code::MaskedAddress),
        ("AWS::ApiGatewayV2::Integration", "api1|int1", Value::Null, Code::MissingAddress),
        ("AWS::ApiGatewayV2::Route", "rt1", Value::Null, Code::MissingAddress),
        ("AWS::ApiGatewayV2::Route", "other|rt1", json!("api1"), Code::MalformedPhysicalId),
        ("AWS::ApiGatewayV2::Stage", "..", json!("api1"), Code::MalformedPhysicalId),
    ] {
        assert_not_addressed(Bench::new(resource_type, id, json!({ "ApiId": api })), code).await;
    }
}
