use std::time::Duration;

use ebb_model::Instant;
use ebb_testing::{Answer, Replay, VirtualClock, answer};

use super::*;

const NOW: Instant = Instant::from_millis(1_786_786_212_000); // 2026-08-15T09:30:12Z
const ASSUMED: &str = r#"<AssumeRoleResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleResult><Credentials>
<AccessKeyId>ASIA1</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
<Expiration>2026-08-15T10:30:12Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>"#;
const DENIED: &str = r#"<ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><Error><Type>Sender</Type>
<Code>AccessDenied</Code><Message>User is not authorized</Message></Error></ErrorResponse>"#;

fn target() -> Target {
    Target { role_arn: "arn:aws:iam::210987654321:role/ebb-target".into(), external_id: Some("ext-1".into()) }
}

fn sessions(answers: impl IntoIterator<Item = Answer>) -> (Arc<Sessions>, Replay, VirtualClock) {
    let replay = Replay::new(answers);
    let clock = VirtualClock::starting_at(NOW);
    (Arc::new(Sessions::from_config(replay.config(), Arc::new(clock))), replay, clock)
}

async fn key_of(config: &SdkConfig) -> String {
    config.credentials_provider().unwrap().provide_credentials().await.unwrap().access_key_id().to_owned()
}

#[tokio::test(start_paused = true)]
async fn without_a_target_the_functions_role_is_used_in_the_given_region() {
    let (sessions, replay, _) = sessions([]);
    let config = sessions.config(None, "run-1", "eu-west-1").await.unwrap();
    assert_eq!(config.region().map(Region::as_ref), Some("eu-west-1"));
    assert_eq!(key_of(&config).await, "AKID");
    assert!(replay.sent().is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_target_role_is_assumed_for_an_hour_with_external_id_name_and_tag() {
    let (sessions, replay, _) = sessions([answer(200, ASSUMED)]);
    let config = sessions.config(Some(&target()), "20260815T093012123Z-1a2b3c4d", "us-west-2").await.unwrap();
    assert_eq!(key_of(&config).await, "ASIA1");
    let sent = &replay.sent()[0];
    assert!(sent.uri.starts_with("https://sts.us-east-1."), "from Ebb's own region: {}", sent.uri);
    for part in [
        "RoleArn=arn%3Aaws%3Aiam%3A%3A210987654321%3Arole%2Febb-target",
        "RoleSessionName=20260815T093012123Z-1a2b3c4d",
        "ExternalId=ext-1",
        "DurationSeconds=3600",
        "Tags.member.1.Key=ebb%3Arun",
        "Tags.member.1.Value=20260815T093012123Z-1a2b3c4d",
    ] {
        assert!(sent.body.contains(part), "{part} in {}", sent.body);
    }
}

#[tokio::test(start_paused = true)]
async fn a_session_is_shared_until_five_minutes_before_its_end() {
    let (sessions, replay, clock) = sessions([answer(200, ASSUMED), answer(200, ASSUMED)]);
    for _ in 0..2 {
        sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap();
    }
    assert_eq!(replay.sent().len(), 1);
    clock.sleep(Duration::from_secs(3600 - 300 - 1)).await;
    sessions.config(Some(&target()), "run-1", "eu-west-1").await.unwrap();
    assert_eq!(replay.sent().len(), 1);
    clock.sleep(Duration::from_secs(1)).await;
    sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap();
    assert_eq!(replay.sent().len(), 2);
}

#[tokio::test(start_paused = true)]
async fn calls_at_the_same_time_share_a_session_and_a_failure_is_not_kept() {
    let (sessions, replay, _) = sessions([answer(403, DENIED), answer(403, DENIED), answer(200, ASSUMED)]);
    let target = target();
    let config = || sessions.config(Some(&target), "run-1", "us-west-2");
    assert_eq!(config().await.unwrap_err().run_result, RunResult::AccessDenied);
    let (one, other) = tokio::join!(config(), config());
    assert_eq!([key_of(&one.unwrap()).await, key_of(&other.unwrap()).await], ["ASIA1"; 2]);
    assert_eq!(replay.sent().len(), 3);
}

// The session's name and tag show the target account which run made a call.
#[tokio::test(start_paused = true)]
async fn another_run_or_external_id_has_another_session() {
    let (sessions, replay, _) = sessions([answer(200, ASSUMED), answer(200, ASSUMED), answer(200, ASSUMED)]);
    sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap();
    sessions.config(Some(&target()), "run-2", "us-west-2").await.unwrap();
    let other = Target { external_id: None, ..target() };
    sessions.config(Some(&other), "run-2", "us-west-2").await.unwrap();
    assert!(replay.is_used_up());
    assert!(!replay.sent()[2].body.contains("ExternalId"));
}

#[tokio::test(start_paused = true)]
async fn if_the_role_allows_no_tags_the_session_has_none() {
    let (sessions, replay, _) = sessions([answer(403, DENIED), answer(200, ASSUMED)]);
    sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap();
    let sent = replay.sent();
    assert!(sent[0].body.contains("Tags.member.1.Key"));
    assert!(!sent[1].body.contains("Tags.member"));
}

#[tokio::test(start_paused = true)]
async fn the_error_for_a_denied_role_says_what_to_fix_and_is_not_cached() {
    let (sessions, _, _) = sessions([answer(403, DENIED), answer(403, DENIED), answer(200, ASSUMED)]);
    let run_error = sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::AccessDenied);
    assert!(run_error.message.contains("role/ebb-target") && run_error.message.contains("trust policy"), "{run_error}");
    sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn if_sts_does_not_answer_the_error_is_not_access_denied() {
    let (sessions, replay, _) = sessions([Answer::Lost, Answer::Lost, Answer::Lost]);
    let run_error = sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::Error);
    assert!(replay.is_used_up(), "three attempts");
}

#[tokio::test(start_paused = true)]
async fn fresh_credentials_start_a_new_session_for_each_use() {
    let (sessions, replay, _) = sessions([answer(200, ASSUMED), answer(200, ASSUMED), answer(200, ASSUMED)]);
    sessions.config(Some(&target()), "run-1", "us-west-2").await.unwrap();
    let fresh = sessions.fresh(Some(&target()), "run-1").unwrap();
    for _ in 0..2 {
        assert_eq!(fresh.provide_credentials().await.unwrap().access_key_id(), "ASIA1");
    }
    assert_eq!(replay.sent().len(), 3);
    assert!(sessions.fresh(None, "run-1").is_none());
}

#[test]
fn debug_output_contains_no_credentials() {
    let (sessions, ..) = {
        let replay = Replay::new([]);
        (Arc::new(Sessions::from_config(replay.config(), Arc::new(crate::SystemClock))), replay)
    };
    let shown = format!("{:?}", sessions.fresh(Some(&target()), "run-1").unwrap());
    assert!(!shown.contains("ext-1") && !shown.contains("secret"), "{shown}");
}

#[tokio::test]
async fn the_configuration_has_the_time_outs_that_the_fence_relies_on() {
    // Without a region, the loader would send a request to find one.
    let own = loader().region(Region::from_static("us-east-1")).load().await;
    let timeouts = own.timeout_config().unwrap();
    assert_eq!(timeouts.operation_timeout(), Some(Duration::from_secs(20)));
    assert_eq!(timeouts.connect_timeout(), Some(Duration::from_secs(3)));
    assert_eq!(own.retry_config().unwrap().max_attempts(), 3);
}
