//! The grants have the forms whose sources [`crate::services::encrypted_by::grants`] names.

use ebb_model::provider::blockers::Course;

use super::*;

const OTHER_ACCOUNT: &str = "arn:aws:iam::210987654321:root";

fn grant(service: &str, context: Value) -> Value {
    let principal = format!("{service}.us-east-1.amazonaws.com");
    json!({
        "GrantId": "g1", "GranteePrincipal": principal, "RetiringPrincipal": principal,
        "IssuingAccount": "arn:aws:iam::123456789012:root", "Constraints": {"EncryptionContextSubset": context},
    })
}

fn with(mut grant: Value, field: &str, value: &str) -> Value {
    grant[field] = value.into();
    grant
}

fn granting(grants: &[Value]) -> Script {
    Script::answers_nothing().answering("ListGrants", json!({"Grants": grants}))
}

fn arn(service: &str, resource: &str) -> String {
    format!("arn:aws:{service}:us-east-1:123456789012:{resource}")
}

fn of_table(name: &str, account: &str) -> Value {
    grant("dynamodb", json!({"aws:dynamodb:tableName": name, "aws:dynamodb:subscriberId": account}))
}

fn of_volume() -> Value {
    let instance = "arn:aws:sts::123456789012:assumed-role/aws:ec2-infrastructure/i-1";
    with(grant("ec2", json!({"aws:ebs:id": "vol-1"})), "GranteePrincipal", instance)
}

fn of_database() -> Value {
    grant("rds", json!({"aws:rds:db-id": "db-CQYSMDPBRZ7BPMH7Y3RTDG5QY"}))
}

#[tokio::test]
async fn a_grant_counts_until_aws_says_that_its_resource_is_gone() {
    const MISSING: &str = "ResourceNotFoundException";
    let function = grant("lambda", json!({"aws:lambda:FunctionArn": arn("lambda", "function:api:3")}));
    let function = with(function, "GranteePrincipal", "arn:aws:iam::123456789012:role/api");
    let files = grant("elasticfilesystem", json!({"aws:elasticfilesystem:filesystem:id": "fs-1"}));
    let repository = grant("ecr", json!({"aws:ecr:arn": arn("ecr", "repository/team/api")}));
    let cluster = with(grant("eks", json!({"aws:eks:context": "x"})), "Name", "eks-grant-web");
    let domain = grant("es", json!({"domainARN": arn("es", "domain/search")}));
    for (grant, resource, read, gone) in [
        (function, identity("AWS::Lambda::Function", "api"), "GetFunction", MISSING),
        (files, identity("AWS::EFS::FileSystem", "fs-1"), "GetResource", MISSING),
        (repository, identity("AWS::ECR::Repository", "team/api"), "DescribeRepositories", "RepositoryNotFoundException"),
        (cluster, identity("AWS::EKS::Cluster", "web"), "GetResource", MISSING),
        (domain, identity("AWS::OpenSearchService::Domain", "search"), "GetResource", MISSING),
    ] {
        // ECR makes two equal grants for a repository.
        let script = granting(&[grant.clone(), grant]);
        let script = script.answering("DescribeRepositories", json!({"repositories": [{"repositoryName": "team/api"}]}));
        let data = key(ID).encrypted(&script).await;
        assert!(data.gaps.is_empty() && data.found.len() == 1 && data.found[0].deleted_with.contains(&resource), "{data:?}");
        assert!(data.found[0].name.ends_with(&resource.physical_id), "{data:?}");
        for (code, found, gaps) in [(gone, 0, 0), ("AccessDeniedException", 1, 0), ("ThrottlingException", 0, 1)] {
            let data = key(ID).encrypted(&script.clone().refusing(read, 400, code, "no")).await;
            assert_eq!((data.found.len(), data.gaps.len()), (found, gaps), "{resource:?} {code}: {data:?}");
        }
    }
}

#[tokio::test]
async fn a_grant_adds_nothing_to_the_lists_of_its_service_and_one_for_a_role_is_left_to_the_delete() {
    let scaling = "arn:aws:iam::123456789012:role/aws-service-role/autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling";
    let script = granting(&[
        of_table("gone", "123456789012"),
        of_volume(),
        of_database(),
        with(with(of_database(), "GranteePrincipal", "AWS Internal"), "IssuingAccount", "rds.us-east-1.amazonaws.com"),
        json!({"GranteePrincipal": "AWS Internal", "Constraints": {"EncryptionContextSubset": {"aws:ebs:id": "vol-1"}}}),
        json!({"GranteePrincipal": "docdb-elastic.amazonaws.com"}),
        json!({"GranteePrincipal": scaling}),
        json!({"GranteePrincipal": "arn:aws:iam::123456789012:role/reports"}),
    ]);
    assert_eq!(key(ID).encrypted(&script).await, EncryptedData::default());
}

#[tokio::test]
async fn a_grant_counts_where_the_lists_cannot_show_its_resource() {
    let function = grant("lambda", json!({"aws:lambda:FunctionArn": "arn:aws:lambda:us-east-1:210987654321:function:api"}));
    for (grant, name) in [
        (of_table("orders", "210987654321"), "the table orders of the account 210987654321"),
        (function, "the function api of the account 210987654321"),
        (with(of_volume(), "IssuingAccount", OTHER_ACCOUNT), "a resource of ec2 (grant g1) of the account 210987654321"),
        (json!({"GrantId": "g2", "GranteePrincipal": "AWS Internal"}), "a resource of AWS (grant g2)"),
    ] {
        let data = key(ID).encrypted(&granting(&[grant])).await;
        assert_eq!((names(&data), data.found[0].deleted_with.len()), (vec![name], 0));
    }
    let withheld = granting(&[of_database()]).refusing("DescribeDBInstances", 400, "OptInRequired", "no");
    assert_eq!(names(&key(ID).encrypted(&withheld).await), ["a resource of rds (grant g1)"]);
}

#[tokio::test]
async fn the_grant_of_another_service_ends_only_with_a_resource_of_that_service_which_it_names() {
    let (domain, guardrail) = (arn("codeartifact", "domain/packages"), arn("bedrock", "guardrail/gr1"));
    let mut bench = key(ID);
    bench.inventory.add("AWS::CodeArtifact::Domain", &domain, Course::Goes);
    bench.inventory.add("AWS::Bedrock::Guardrail", &guardrail, Course::Goes);
    bench.inventory.add("AWS::IAM::Role", "gr2", Course::Goes);
    for (grant, name, ends_with) in [
        (grant("codeartifact", json!({"aws:codeartifact:domain": domain})), domain.as_str(), vec![domain.as_str()]),
        (grant("bedrock", json!({"aws:bedrock:guardrail-id": "gr1"})), "a resource of bedrock (grant g1)", vec![&guardrail]),
        (grant("bedrock", json!({"aws:bedrock:guardrail-id": "gr2"})), "a resource of bedrock (grant g1)", vec![]),
    ] {
        let data = bench.encrypted(&granting(&[grant])).await;
        let ids = Vec::from_iter(data.found[0].deleted_with.iter().map(|with| with.physical_id.as_str()));
        assert_eq!((names(&data), ids), (vec![name], ends_with));
    }
}

#[tokio::test]
async fn a_table_that_keeps_ebb_out_counts_only_with_a_grant_for_it() {
    for (table, expected) in [("locked", vec!["the table locked"]), ("gone", vec![])] {
        let script = granting(&[of_table(table, "123456789012")]).answering("ListTables", json!({"TableNames": ["locked"]}));
        let data = key(ID).encrypted(&script.refusing("DescribeTable", 400, "AccessDeniedException", "no")).await;
        assert_eq!((names(&data), &data.gaps), (expected, &vec![]));
    }
}

#[tokio::test]
async fn grants_that_ebb_cannot_read_are_a_gap() {
    for (code, gap) in [
        ("AccessDeniedException", Gap::Hidden("the key's grants".into())),
        ("ThrottlingException", Gap::Passing(Reason::aws("ThrottlingException"))),
    ] {
        let script = Script::answers_nothing().refusing("ListGrants", 400, code, "no");
        assert_eq!(key(ID).encrypted(&script).await.gaps, [(GRANTED, gap)]);
    }
}
