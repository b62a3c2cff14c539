use ebb_model::log_groups::{LOG_GROUP, LogContents, LogOwner, WRITERS, written_by};
use serde_json::{Value, json};

use crate::Graph;
use crate::graph::testing::{graph, rows, rows_in};

#[test]
fn each_type_has_the_log_group_that_aws_names() {
    let (function, project, stage) = ("AWS::Lambda::Function", "AWS::CodeBuild::Project", "AWS::ApiGateway::Stage");
    let logging = |level: &str| json!({"RestApiId": "a1", "MethodSettings": [{"LoggingLevel": level}]});
    let websocket = json!({"ApiId": "w1", "DefaultRouteSettings": {"LoggingLevel": "ERROR"}});
    let graphql = "arn:aws:appsync:eu-west-1:123456789012:apis/g1";
    for (resource_type, id, properties, expected) in [
        (function, "api", json!({}), Some(("/aws/lambda/api", true))),
        (function, "arn:aws:lambda:eu-west-1:1:function:api", json!({}), Some(("/aws/lambda/api", true))),
        (function, "api", json!({"LoggingConfig": {"LogGroup": "/team/all"}}), Some(("/aws/lambda/api", false))),
        (function, "a***", json!({}), None),
        (function, "../other", json!({}), None),
        (project, "web", json!({}), Some(("/aws/codebuild/web", true))),
        (project, "web", json!({"LogsConfig": {"CloudWatchLogs": {"Status": "DISABLED"}}}), Some(("/aws/codebuild/web", false))),
        (stage, "prod", logging("INFO"), Some(("API-Gateway-Execution-Logs_a1/prod", true))),
        (stage, "a1|prod", logging("OFF"), Some(("API-Gateway-Execution-Logs_a1/prod", false))),
        (stage, "prod", json!({}), None),
        ("AWS::ApiGatewayV2::Stage", "live", websocket, Some(("/aws/apigateway/w1/live", true))),
        ("AWS::ApiGatewayV2::Stage", "$default", json!({"ApiId": "h1"}), None),
        ("AWS::AppSync::GraphQLApi", graphql, json!({"LogConfig": {}}), Some(("/aws/appsync/apis/g1", true))),
        ("AWS::AppSync::GraphQLApi", "g1", json!({}), Some(("/aws/appsync/apis/g1", false))),
        ("AWS::SQS::Queue", "q", json!({}), None),
    ] {
        let found = written_by(&rows(json!([["R", resource_type, id, properties]]))[0].row);
        assert_eq!(found.first().map(|log| (log.name.as_str(), log.is_used)), expected, "{resource_type} {id}");
    }
}

#[test]
fn the_log_group_of_a_canary_has_its_id() {
    let mut canary = rows(json!([["R", "AWS::Synthetics::Canary", "checkout-of-the-web-shop", {}]])).remove(0).row;
    assert!(written_by(&canary).is_empty());
    canary.attributes.insert("Id".into(), "6a1f".into());
    assert_eq!(written_by(&canary)[0].name, "/aws/lambda/cwsyn-checkout-of-the-web-s-6a1f");
}

/// The type, the physical ID and the settings of a resource, and the group to which it then writes.
fn samples() -> Vec<(&'static str, &'static str, Value, &'static str, LogContents)> {
    use LogContents::{Audit, Own};
    let exports = || json!({"EnableCloudwatchLogsExports": ["audit"]});
    let level = json!({"LoggingLevel": "INFO"});
    let insights = json!({"ClusterSettings": [{"Name": "containerInsights", "Value": "enabled"}]});
    let control_plane = json!({"Logging": {"ClusterLogging": {"EnabledTypes": [{"Type": "audit"}]}}});
    let airflow = json!({"LoggingConfiguration": {"TaskLogs": {"Enabled": true}}});
    vec![
        ("AWS::Lambda::Function", "api", json!({}), "/aws/lambda/api", Own),
        ("AWS::CodeBuild::Project", "web", json!({}), "/aws/codebuild/web", Own),
        ("AWS::ApiGateway::Stage", "a1|prod", json!({"MethodSettings": [level]}), "API-Gateway-Execution-Logs_a1/prod", Own),
        ("AWS::ApiGatewayV2::Stage", "w1|live", json!({"DefaultRouteSettings": level}), "/aws/apigateway/w1/live", Own),
        ("AWS::AppSync::GraphQLApi", "g1", json!({"LogConfig": {}}), "/aws/appsync/apis/g1", Own),
        ("AWS::ECS::Cluster", "web", insights, "/aws/ecs/containerinsights/web/performance", Own),
        ("AWS::RDS::DBCluster", "db", exports(), "/aws/rds/cluster/db/audit", Audit),
        ("AWS::DocDB::DBCluster", "db", exports(), "/aws/docdb/db/audit", Audit),
        ("AWS::Neptune::DBCluster", "db", exports(), "/aws/neptune/db/audit", Audit),
        ("AWS::RDS::DBInstance", "db", exports(), "/aws/rds/instance/db/audit", Audit),
        ("AWS::RDS::DBProxy", "db", json!({}), "/aws/rds/proxy/db", Audit),
        ("AWS::EKS::Cluster", "k", control_plane, "/aws/eks/k/cluster", Audit),
        ("AWS::MWAA::Environment", "my-etl", airflow, "airflow-my-etl-Task", Audit),
    ]
}

#[test]
fn every_writer_is_found_by_the_name_of_its_group_and_is_deleted_before_it() {
    assert_eq!(samples().len(), WRITERS.len(), "a writer has no sample");
    for (resource_type, id, properties, name, contents) in samples() {
        let graph = graph(json!([["Writer", resource_type, id, properties], ["Logs", LOG_GROUP, name, {}, ["Writer"]]]));
        let used: Vec<_> = written_by(&graph.nodes()[0].row).into_iter().filter(|log| log.is_used).collect();
        assert_eq!((used.len(), &*used[0].name, used[0].contents), (1, name, contents));
        let owner = LogOwner::from_group_name(name).unwrap().row();
        assert_eq!((&*owner.resource_type, owner.physical_id.as_deref()), (resource_type, Some(id)));
        assert_eq!((graph.arrows(), graph.warnings.len()), (vec!["Writer>Logs".to_owned()], 0), "{name}");
    }
}

#[test]
fn a_writer_is_deleted_before_a_log_retention_that_destroys_its_group() {
    let retention = |policy: &str| json!({"LogGroupName": "/aws/lambda/api", "RemovalPolicy": policy});
    let arrows = |policy| {
        graph(json!([["Fn", "AWS::Lambda::Function", "api"], ["Days", "Custom::LogRetention", "r", retention(policy), ["Fn"]]]))
            .arrows()
    };
    assert_eq!(arrows("destroy"), ["Fn>Days"]);
    assert_eq!(arrows("retain"), ["Days>Fn"]);
}

#[test]
fn a_group_stays_before_its_writer_if_the_other_order_makes_a_cycle() {
    let graph = graph(json!([
        ["Db", "AWS::RDS::DBCluster", "db", {"EnableCloudwatchLogsExports": ["error"]}],
        ["Queue", "AWS::SQS::Queue", "q", {}, ["Db"]],
        ["Logs", LOG_GROUP, "/aws/rds/cluster/db/error", {}, ["Db", "Queue"]],
    ]));
    assert_eq!(graph.arrows(), ["Logs>Queue", "Queue>Db"]);
    assert_eq!(graph.warnings.len(), 1);
}

#[test]
fn what_uses_a_nested_stack_is_deleted_before_a_function_in_it_that_has_a_group() {
    let mut nodes = rows(json!([["Child", "AWS::CloudFormation::Stack"], ["User", "AWS::SQS::Queue", "q", {}, ["Child"]]]));
    nodes.extend(rows_in(
        "S~Child",
        json!([["Fn", "AWS::Lambda::Function", "api"], ["Logs", LOG_GROUP, "/aws/lambda/api", {}, ["Fn"]]]),
    ));
    let arrows = Graph::build(nodes).unwrap().arrows();
    assert!(
        ["User>S~Child/Fn", "S~Child/Fn>S~Child/Logs"].iter().all(|arrow| arrows.contains(&(*arrow).to_owned())),
        "{arrows:?}"
    );
}

#[test]
fn a_writer_is_deleted_before_its_group_in_another_nested_stack() {
    let mut nodes = rows(json!([["Child", "AWS::CloudFormation::Stack"], ["Logs", LOG_GROUP, "/aws/lambda/api"]]));
    nodes.extend(rows_in("S~Child", json!([["Fn", "AWS::Lambda::Function", "api"]])));
    assert!(Graph::build(nodes).unwrap().arrows().contains(&"S~Child/Fn>Logs".to_owned()));
}
