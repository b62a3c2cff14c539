use ebb_model::{Run, RunError};
use ebb_testing::{Answer, Replay, VirtualClock, answer};

use super::*;

const ACCOUNT: &str = "123456789012";
const IDENTITY: &str = r#"<GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><GetCallerIdentityResult>
<Account>123456789012</Account><UserId>u</UserId><Arn>a</Arn></GetCallerIdentityResult></GetCallerIdentityResponse>"#;
const DENIED: &str = "<Error><Code>AccessDenied</Code><Message>no</Message></Error>";
const NO_BUCKET: &str = "<Error><Code>NoSuchBucket</Code><Message>no</Message></Error>";
const EMPTY: &str = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
const USED: &str =
    "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>cdkd/S/r/state.json</Key></Contents></ListBucketResult>";

fn located(region: &str) -> Answer {
    let body = format!(r#"<LocationConstraint xmlns="http://s3.amazonaws.com/doc/2006-03-01/">{region}</LocationConstraint>"#);
    answer(200, body.leak())
}

fn accounts(answers: impl IntoIterator<Item = Answer>) -> (AwsAccounts, Replay) {
    let replay = Replay::new(answers);
    let clock = Arc::new(VirtualClock::starting_at(Instant::EPOCH));
    (AwsAccounts::new(Arc::new(Sessions::from_config(replay.config(), clock))), replay)
}

async fn find(answers: impl IntoIterator<Item = Answer>, name: Option<&str>) -> (Result<StateBucket, RunError>, Replay) {
    let (accounts, replay) = accounts(answers);
    (accounts.find_bucket(Caller { target: None, run_id: "run", account: ACCOUNT }, name, Some("eu-central-1")).await, replay)
}

#[tokio::test(start_paused = true)]
async fn the_account_is_cached() {
    let (accounts, replay) = accounts([answer(200, IDENTITY)]);
    for _ in 0..2 {
        assert_eq!(accounts.account(None, "run").await.unwrap(), ACCOUNT);
    }
    assert!(replay.is_used_up());
}

#[tokio::test(start_paused = true)]
async fn a_known_own_account_costs_no_call_and_says_nothing_about_a_target() {
    let (accounts, replay) = accounts([answer(403, DENIED), answer(403, DENIED)]);
    let accounts = accounts.in_account(Some(ACCOUNT.to_owned()));
    assert_eq!((accounts.account(None, "run").await.unwrap().as_str(), replay.sent().len()), (ACCOUNT, 0));
    let target = Target { role_arn: "arn:aws:iam::210987654321:role/ebb-target".into(), external_id: None };
    assert!(accounts.account(Some(&target), "run").await.is_err());
}

#[tokio::test(start_paused = true)]
async fn an_unknown_account_is_an_error_that_is_not_cached() {
    let expired = r#"<ErrorResponse><Error><Code>ExpiredToken</Code><Message>m</Message></Error></ErrorResponse>"#;
    // The SDK tries three times.
    let (accounts, _) = accounts([answer(403, expired), answer(403, expired), answer(403, expired), answer(200, IDENTITY)]);
    let run_error = accounts.account(None, "run").await.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::AccessDenied);
    assert!(run_error.message.contains("ExpiredToken"), "{run_error}");
    assert_eq!(accounts.account(None, "run").await.unwrap(), ACCOUNT);
}

// The planner tries again after `Error`, but not after `AccessDenied`.
#[tokio::test(start_paused = true)]
async fn throttling_or_an_outage_of_sts_is_not_a_denial() {
    for (status, code) in [(400, "Throttling"), (503, "ServiceUnavailable")] {
        let body: &str = format!("<ErrorResponse><Error><Code>{code}</Code></Error></ErrorResponse>").leak();
        let (accounts, _) = accounts([(); 3].map(|()| answer(status, body)));
        let run_error = accounts.account(None, "run").await.unwrap_err();
        assert_eq!((run_error.run_result, run_error.message), (RunResult::Error, format!("sts:GetCallerIdentity: {code}")));
    }
}

#[tokio::test(start_paused = true)]
async fn for_a_named_bucket_only_the_region_is_requested() {
    let (state_bucket, replay) = find([located("us-west-2")], Some("my-state")).await;
    assert_eq!(state_bucket.unwrap(), StateBucket { name: "my-state".into(), region: "us-west-2".into(), warnings: vec![] });
    let sent = &replay.sent()[0];
    assert!(sent.uri.contains("my-state") && sent.uri.contains("location"), "{}", sent.uri);
    assert_eq!(sent.header("x-amz-expected-bucket-owner"), Some(ACCOUNT));
}

#[tokio::test(start_paused = true)]
async fn an_empty_location_is_us_east_1_and_eu_is_eu_west_1() {
    assert_eq!(find([located("")], Some("b")).await.0.unwrap().region, "us-east-1");
    assert_eq!(find([located("EU")], Some("b")).await.0.unwrap().region, "eu-west-1");
    assert_eq!(find([located("ap-new-9")], Some("b")).await.0.unwrap().region, "ap-new-9");
}

#[tokio::test(start_paused = true)]
async fn a_region_is_cached_but_a_failure_is_not() {
    let unavailable = || answer(503, "<Error><Code>SlowDown</Code></Error>");
    let (accounts, replay) = accounts([unavailable(), unavailable(), unavailable(), located("us-west-2")]);
    let find = || accounts.find_bucket(Caller { target: None, run_id: "run", account: ACCOUNT }, Some("b"), None);
    let fallback = find().await.unwrap();
    assert_eq!((fallback.region.as_str(), fallback.warnings.len()), ("us-east-1", 1));
    for _ in 0..2 {
        assert_eq!(find().await.unwrap().region, "us-west-2");
    }
    assert!(replay.is_used_up());
}

#[tokio::test(start_paused = true)]
async fn the_error_of_a_wrong_region_contains_the_right_one() {
    for (status, code) in [(301, "PermanentRedirect"), (400, "AuthorizationHeaderMalformed")] {
        let body = format!("<Error><Code>{code}</Code></Error>");
        let state_bucket =
            find([answer(status, body.leak()).with("x-amz-bucket-region", "eu-west-3")], Some("b")).await.0.unwrap();
        assert_eq!((state_bucket.region.as_str(), state_bucket.warnings.len()), ("eu-west-3", 0));
    }
    let denied = answer(403, DENIED).with("x-amz-bucket-region", "eu-west-3");
    assert_eq!(find([denied], Some("b")).await.0.unwrap_err().run_result, RunResult::AccessDenied);
}

#[tokio::test(start_paused = true)]
async fn the_error_for_a_denied_or_missing_bucket_names_it() {
    let run_error = find([answer(403, DENIED)], Some("theirs")).await.0.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::AccessDenied);
    assert!(run_error.message.contains("theirs"), "{run_error}");
    let run_error = find([answer(404, NO_BUCKET)], Some("nowhere")).await.0.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::BucketNotFound);
    assert!(run_error.message.contains("nowhere"), "{run_error}");
}

#[tokio::test(start_paused = true)]
async fn without_a_name_both_default_buckets_are_checked_in_us_east_1() {
    let (state_bucket, replay) = find([answer(301, ""), answer(404, ""), located("eu-central-1")], None).await;
    assert_eq!(
        state_bucket.unwrap(),
        StateBucket { name: format!("cdkd-state-{ACCOUNT}"), region: "eu-central-1".into(), warnings: vec![] }
    );
    let sent = replay.sent();
    assert_eq!([&*sent[0].method, &*sent[1].method], ["HEAD", "HEAD"]);
    assert!(
        sent[0].uri.contains("cdkd-state-123456789012.s3.us-east-1")
            || sent[0].uri.contains("cdkd-state-123456789012.s3.amazonaws"),
        "{}",
        sent[0].uri
    );
    assert!(sent[1].uri.contains("cdkd-state-123456789012-eu-central-1"), "{}", sent[1].uri);
    assert!(sent.iter().all(|sent| sent.header("x-amz-expected-bucket-owner") == Some(ACCOUNT)));
}

#[tokio::test(start_paused = true)]
async fn the_probe_of_a_default_bucket_gives_its_region_also_one_that_the_account_had_to_enable() {
    for (status, region) in [(200, "us-east-1"), (301, "eu-west-3"), (400, "ap-east-1")] {
        let (state_bucket, replay) = find([answer(status, "").with("x-amz-bucket-region", region), answer(404, "")], None).await;
        assert_eq!((state_bucket.unwrap().region.as_str(), replay.sent().len()), (region, 2));
    }
}

#[tokio::test(start_paused = true)]
async fn the_legacy_default_bucket_is_used_with_a_warning_if_it_is_the_only_one() {
    let state_bucket = find([answer(404, ""), answer(200, ""), located("eu-central-1")], None).await.0.unwrap();
    assert_eq!(state_bucket.name, format!("cdkd-state-{ACCOUNT}-eu-central-1"));
    assert_eq!(state_bucket.warnings.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn of_two_default_buckets_the_one_with_state_is_used() {
    let both = |listings: Vec<Answer>| {
        let mut listings = listings.into_iter();
        let mut answers = vec![answer(200, ""), answer(200, ""), located(""), listings.next().unwrap()];
        if let Some(second) = listings.next() {
            answers.extend([located(""), second]);
        }
        answers
    };
    let (state_bucket, replay) = find(both(vec![answer(200, USED)]), None).await;
    assert_eq!(state_bucket.unwrap().name, format!("cdkd-state-{ACCOUNT}"));
    assert!(replay.is_used_up() && replay.sent()[3].uri.contains("prefix=cdkd%2F"));
    let state_bucket = find(both(vec![answer(200, EMPTY), answer(200, USED)]), None).await.0.unwrap();
    assert_eq!(state_bucket.name, format!("cdkd-state-{ACCOUNT}-eu-central-1"));
    assert_eq!(state_bucket.warnings.len(), 1);
    let state_bucket = find(both(vec![answer(200, EMPTY), answer(200, EMPTY)]), None).await.0.unwrap();
    assert_eq!(state_bucket.name, format!("cdkd-state-{ACCOUNT}"));
}

#[tokio::test(start_paused = true)]
async fn denied_missing_and_failing_default_buckets_have_different_errors() {
    let run_error = find([answer(403, ""), answer(200, "")], None).await.0.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::AccessDenied);
    let run_error = find([answer(404, ""), answer(404, "")], None).await.0.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::BucketNotFound);
    // Three tries for each of the two buckets.
    for failing in [[(); 6].map(|()| Answer::Lost), [(); 6].map(|()| answer(500, ""))] {
        let run_error = find(failing, None).await.0.unwrap_err();
        assert_eq!(run_error.run_result, RunResult::Error, "{run_error}");
    }
}

fn run() -> Run {
    serde_json::from_value(serde_json::json!({
        "runId": "r", "execution": "e", "owner": "o", "timestamp": 1, "account": "210987654321", "bucket": "my-state",
        "bucketRegion": "eu-west-3", "prefix": "cdkd", "stack": "S", "region": "us-west-2", "dryRun": false,
    }))
    .unwrap()
}

#[tokio::test(start_paused = true)]
async fn calls_to_a_runs_bucket_use_its_region_and_its_owner() {
    let (accounts, replay) = accounts([answer(404, "<Error><Code>NoSuchKey</Code></Error>")]);
    let bucket = accounts.bucket(&run()).await.unwrap();
    assert_eq!(bucket.name(), "my-state");
    assert!(bucket.get("k").await.unwrap().is_none());
    let sent = &replay.sent()[0];
    assert!(sent.uri.contains("my-state.s3.eu-west-3."), "{}", sent.uri);
    assert_eq!(sent.header("x-amz-expected-bucket-owner"), Some("210987654321"));
}

#[tokio::test(start_paused = true)]
async fn clients_with_the_functions_role_are_cached_and_those_with_a_target_role_are_not() {
    let assumed = "<AssumeRoleResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><AssumeRoleResult><Credentials>\
        <AccessKeyId>ASIA1</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>\
        <Expiration>2026-08-15T10:30:12Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>";
    let missing = || answer(404, "<Error><Code>NoSuchKey</Code></Error>");
    let (accounts, replay) = accounts([answer(200, assumed), missing(), missing()]);
    let target = Target { role_arn: "arn:aws:iam::210987654321:role/ebb-target".into(), external_id: None };
    let target_bucket = accounts.bucket(&Run { target: Some(target), ..run() }).await.unwrap();
    assert!(accounts.clients.lock().await.is_empty());
    let own = accounts.bucket(&run()).await.unwrap();
    accounts.bucket(&Run { run_id: "another".into(), ..run() }).await.unwrap();
    accounts.bucket(&Run { bucket_region: "us-east-1".into(), ..run() }).await.unwrap();
    assert_eq!(accounts.clients.lock().await.len(), 2);
    for bucket in [target_bucket, own] {
        assert!(bucket.get("k").await.unwrap().is_none());
    }
    let signers: Vec<bool> = replay.sent()[1..].iter().map(|s| s.header("authorization").unwrap().contains("ASIA1")).collect();
    assert_eq!(signers, [true, false]);
}

#[tokio::test(start_paused = true)]
async fn the_default_bucket_is_remembered_for_a_minute_but_its_absence_is_not() {
    let (exists, absent) = (|| answer(200, ""), || answer(404, ""));
    let (accounts, replay) = accounts([absent(), absent(), exists(), absent(), located(""), absent(), absent()]);
    let find = || accounts.find_bucket(Caller { target: None, run_id: "run", account: ACCOUNT }, None, None);
    assert_eq!(find().await.unwrap_err().run_result, RunResult::BucketNotFound);
    for seconds in [59, 1] {
        assert_eq!(find().await.unwrap().name, "cdkd-state-123456789012");
        tokio::time::advance(std::time::Duration::from_secs(seconds)).await;
    }
    assert_eq!(find().await.unwrap_err().run_result, RunResult::BucketNotFound);
    assert!(replay.is_used_up());
}
