//! A bucket that stays loses no objects to a handler, and gets no more readers.

use super::*;

const BUCKET: &str = "arn:aws:s3:::files";
const ROLE: &str = "arn:aws:iam::123456789012:role/cleaner";
const FUNCTION: &str = "arn:aws:lambda:us-east-1:123456789012:function:cleaner";
const BASIC: &str = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole";

fn bucket(policy: &str) -> Value {
    with(
        with(row("AWS::S3::Bucket", "files", json!({}), &[]), "attributes", json!({"Arn": BUCKET})),
        "deletionPolicy",
        policy.into(),
    )
}

fn with_policy(deletion_policy: &str, statement: &Value) -> Fixture {
    let properties = json!({"Bucket": "files", "PolicyDocument": {"Statement": [statement]}});
    with_stack(json!({"Files": bucket(deletion_policy), "Policy": row("AWS::S3::BucketPolicy", "files", properties, &["Files"])}))
}

fn denial(condition: Value) -> Value {
    json!({"Effect": "Deny", "Principal": {"AWS": "*"}, "Action": "s3:*", "Resource": [BUCKET], "Condition": condition})
}

async fn left_by(fixture: &Fixture, options: Value, confirmed: &[&str]) -> Vec<String> {
    let confirm_resources = confirmed.iter().map(|id| (*id).to_owned()).collect();
    not_deleted(&tear_down(fixture, Run { confirm_resources, ..run("S", REGION, options) }, &[]).await)
}

#[tokio::test(start_paused = true)]
async fn a_policy_that_keeps_readers_out_stays_as_long_as_its_bucket() {
    for statement in [denial(json!({"ArnNotEquals": {"aws:PrincipalArn": ROLE}})), json!("***")] {
        let retained = with_policy("Retain", &statement);
        assert_eq!(left_by_teardown(&retained, &[]).await, ["Files", "Policy"]);
        assert_eq!(left_by(&retained, json!({"onlyLeftovers": true}), &[]).await, ["Files", "Policy"]);
        assert_eq!(left_by_tidy(&retained).await, NOTHING);

        let saved = with_policy("Delete", &statement);
        assert_eq!(left_by_teardown(&saved, &["Files"]).await, ["Files", "Policy"]);
        assert_eq!(left_by_tidy(&saved).await, ["Files", "Policy"]);

        assert_eq!(left_by(&with_policy("Retain", &statement), json!({}), &["Policy"]).await, ["Files"]);
        assert_eq!(left_by_teardown(&with_policy("Delete", &statement), &[]).await, NOTHING);
    }
}

/// CDK writes the two denials for `enforceSSL` and `minimumTLSVersion`.
#[tokio::test(start_paused = true)]
async fn a_policy_that_only_allows_or_asks_for_tls_is_deleted() {
    for statement in [
        denial(json!({"Bool": {"aws:SecureTransport": "false"}})),
        denial(json!({"NumericLessThan": {"s3:TlsVersion": 1.2}})),
        json!({"Effect": "Allow", "Principal": {"Service": "cloudfront.amazonaws.com"}, "Action": "s3:GetObject", "Resource": BUCKET}),
    ] {
        assert_eq!(left_by_teardown(&with_policy("Retain", &statement), &[]).await, ["Files"]);
    }
}

/// A retained bucket, and a custom resource whose function knows it and whose role has this statement.
fn with_handler(action: &str, resource: &str) -> Value {
    let statement = json!({"Effect": "Allow", "Action": ["s3:GetObject*", action], "Resource": resource});
    let grant = json!({"Roles": ["cleaner"], "PolicyName": "Default", "PolicyDocument": {"Statement": [statement]}});
    let role = row("AWS::IAM::Role", "cleaner", json!({"ManagedPolicyArns": [BASIC]}), &[]);
    let function = json!({"Role": ROLE, "Environment": {"Variables": {"BUCKET": "files"}}});
    json!({
        "Files": bucket("Retain"),
        "Role": with(role, "attributes", json!({"Arn": ROLE})),
        "Grant": row("AWS::IAM::Policy", "Default", grant, &["Role"]),
        "Function": with(row("AWS::Lambda::Function", "cleaner", function, &["Files", "Grant", "Role"]), "attributes", json!({"Arn": FUNCTION})),
        "Cleaner": with(row("Custom::Cleaner", "c", json!({"ServiceToken": FUNCTION}), &["Function"]), "deletionPolicy", json!("Delete")),
    })
}

#[tokio::test(start_paused = true)]
async fn a_handler_is_called_only_if_its_role_cannot_delete_the_retained_objects() {
    for (action, resource, is_called) in [
        ("s3:DeleteObject*", "arn:aws:s3:::files/*", false),
        ("s3:*", "arn:aws:s3:::fi*", false),
        ("*", "*", false),
        ("s3:DeleteObject", "***", false),
        ("s3:PutObject", "arn:aws:s3:::files/*", true),
        ("s3:DeleteObject*", "arn:aws:s3:::other/*", true),
        ("ec2:DeleteNetworkInterface", "*", true),
    ] {
        let left = left_by_teardown(&with_stack(with_handler(action, resource)), &[]).await;
        assert_eq!(left, if is_called { &["Files"][..] } else { &["Cleaner", "Files"] }, "{action} {resource}");
    }
}

#[tokio::test(start_paused = true)]
async fn rights_that_the_stack_does_not_show_count_as_rights_to_delete() {
    let mut managed = with_handler("s3:PutObject", BUCKET);
    managed["Role"]["properties"]["ManagedPolicyArns"] = json!([BASIC, "arn:aws:iam::aws:policy/AmazonS3FullAccess"]);
    let mut foreign_role = with_handler("s3:PutObject", BUCKET);
    foreign_role.as_object_mut().unwrap().retain(|id, _| id != "Role" && id != "Grant");
    let handler = row("Custom::Cleaner", "c", json!({"ServiceToken": FUNCTION, "Bucket": "files"}), &["Files"]);
    for resources in [managed, foreign_role, json!({"Files": bucket("Retain"), "Cleaner": handler})] {
        assert_eq!(left_by_teardown(&with_stack(resources), &[]).await, ["Cleaner", "Files"]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_or_the_delete_of_the_bucket_lets_the_handler_run() {
    let stack = || with_stack(with_handler("s3:DeleteObject*", "arn:aws:s3:::files/*"));
    assert_eq!(left_by(&stack(), json!({}), &["Cleaner"]).await, ["Files"]);
    assert_eq!(left_by(&stack(), json!({"deleteRetained": true, "deleteData": true}), &[]).await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn of_cdks_handlers_only_those_run_whose_delete_the_template_spells_out() {
    for (handler, mut properties, is_called) in [
        ("Custom::S3AutoDeleteObjects", json!({"BucketName": "files"}), false),
        ("Custom::CDKBucketDeployment", json!({"DestinationBucketName": "files"}), true),
        ("Custom::CDKBucketDeployment", json!({"DestinationBucketName": "files", "RetainOnDelete": false}), true),
        ("Custom::AWS", json!({"Delete": r#"{"service":"S3","action":"deleteObject"}"#, "InstallLatestAwsSdk": false}), true),
    ] {
        properties["ServiceToken"] = FUNCTION.into();
        let fixture = with_stack(json!({"Files": bucket("Retain"), "Handler": row(handler, "h", properties, &["Files"])}));
        assert_eq!(left_by_teardown(&fixture, &[]).await == ["Files"], is_called, "{handler}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_managed_policy_that_another_stack_attaches_retains_the_data_that_it_grants() {
    let arn = "arn:aws:iam::123456789012:policy/readers";
    let document = json!({"Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": format!("{BUCKET}/*")}]});
    for (attached, left) in [(arn, &["Files", "Readers"][..]), (BASIC, &["Readers"])] {
        let readers = row("AWS::IAM::ManagedPolicy", arn, json!({"PolicyDocument": document}), &["Files"]);
        let fixture = with_stack(json!({"Files": bucket("Delete"), "Readers": readers}));
        deploy(&fixture, "Prod", json!({"Role": row("AWS::IAM::Role", "prod", json!({"ManagedPolicyArns": [attached]}), &[])}));
        assert_eq!(left_by_teardown(&fixture, &["Readers"]).await, left);
    }
}
