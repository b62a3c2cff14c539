use ebb_model::{Code, Progress, ProvisionedBy};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed};

const ARN: &str = "arn:aws:appsync:us-east-1:123456789012:apis/api1";

/// The forms of an id with their properties.
type Ids = Vec<(String, Value)>;

/// A type, the path of the one call that deletes it, and the forms of its id.
fn table() -> [(&'static str, &'static str, Ids); 4] {
    let id = |id: &str| (id.to_owned(), json!({}));
    let arn = |rest: &str| (format!("{ARN}{rest}"), json!({}));
    [
        ("AWS::AppSync::GraphQLApi", "/v1/apis/api1 ", vec![id("api1"), arn("")]),
        (
            "AWS::AppSync::DataSource",
            "/v1/apis/api1/datasources/Users ",
            vec![id("api1|Users"), arn("/datasources/Users"), ("ds".into(), json!({ "ApiId": "api1", "Name": "Users" }))],
        ),
        (
            "AWS::AppSync::Resolver",
            "/v1/apis/api1/types/Query/resolvers/getUser ",
            vec![
                id("api1|Query|getUser"),
                id("api1|Query|getUser|more"),
                arn("/types/Query/resolvers/getUser"),
                ("res".into(), json!({ "ApiId": "api1", "TypeName": "Query", "FieldName": "getUser" })),
            ],
        ),
        (
            "AWS::AppSync::ApiKey",
            "/v1/apis/api1/apikeys/da2-x ",
            vec![
                id("api1|da2-x"),
                arn("/apikeys/da2-x"),
                arn("/apikey/da2-x"),
                ("key".into(), json!({ "ApiId": "api1", "ApiKeyId": "da2-x" })),
            ],
        ),
    ]
}

fn bench(resource_type: &str, ids: &[(String, Value)]) -> Bench {
    Bench::new(resource_type, &ids[0].0, ids[0].1.clone())
}

#[tokio::test]
async fn every_form_of_an_id_leads_to_one_delete_call() {
    for (resource_type, path, ids) in table() {
        for (id, properties) in ids {
            let script = Script::new().on(&["DELETE ", path], 204, "");
            assert_eq!(Bench::new(resource_type, &id, properties).delete(&script).await, Ok(Progress::DELETED), "{id}");
            script.assert_done();
        }
    }
}

/// AWS removes expired keys by itself, and deletes all parts of an API with it.
#[tokio::test]
async fn a_missing_resource_counts_as_deleted() {
    for (resource_type, path, ids) in table() {
        let script = Script::new().json_error(&["DELETE ", path], "NotFoundException", "GraphQL API api1 not found.");
        assert_eq!(bench(resource_type, &ids).delete(&script).await, Ok(Progress::AlreadyGone), "{resource_type}");
    }
}

#[tokio::test]
async fn another_region_or_a_malformed_id_makes_no_call() {
    let arn = |rest: &str| format!("{ARN}{rest}");
    let other_region = |rest: &str| arn(rest).replace("us-east-1", "eu-west-1");
    for (resource_type, id, properties, code) in [
        ("AWS::AppSync::GraphQLApi", other_region(""), json!({}), Code::WrongRegion),
        ("AWS::AppSync::GraphQLApi", arn("/datasources/Users"), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::GraphQLApi", "..".into(), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::GraphQLApi", "***".into(), json!({}), Code::MaskedAddress),
        ("AWS::AppSync::DataSource", other_region("/datasources/Users"), json!({}), Code::WrongRegion),
        ("AWS::AppSync::DataSource", arn(""), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::DataSource", "api1|".into(), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::DataSource", "Users".into(), json!({ "ApiId": "api1" }), Code::MalformedPhysicalId),
        ("AWS::AppSync::DataSource", "Users".into(), json!({ "ApiId": "***", "Name": "Users" }), Code::MaskedAddress),
        ("AWS::AppSync::Resolver", "api1|Query".into(), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::Resolver", "api1||getUser".into(), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::Resolver", arn("/types/Query"), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::ApiKey", "da2-x".into(), json!({}), Code::MalformedPhysicalId),
        ("AWS::AppSync::ApiKey", "api1|..".into(), json!({}), Code::MalformedPhysicalId),
    ] {
        assert_not_addressed(Bench::new(resource_type, &id, properties), code).await;
    }
}

/// AppSync deletes the schema with its API.
#[tokio::test]
async fn a_schema_needs_no_call() {
    for by in [ProvisionedBy::Sdk, ProvisionedBy::CloudControl] {
        let mut bench = Bench::new("AWS::AppSync::GraphQLSchema", "api1GraphQLSchema", json!({}));
        bench.resource.provisioned_by = by;
        assert_eq!(bench.delete(&Script::new()).await, Ok(Progress::DELETED));
    }
}
