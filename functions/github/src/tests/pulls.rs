use std::time::Duration;

use ebb_model::pull_request::{PullRequest, PullState, Repository};

use super::*;

const ONE: &str = "2026-01-01T01:00:00Z";

#[tokio::test]
async fn a_pull_request_is_open_closed_or_merged() {
    let closed = pull(json!({"state": "closed", "closed_at": ONE}));
    let (github, server) = start([open(), closed, pull(json!({"state": "closed", "closed_at": ONE, "merged_at": ONE}))]);
    for state in [
        PullState::Open,
        PullState::Closed { at: START + Duration::from_hours(1) },
        PullState::Merged { at: START + Duration::from_hours(1) },
    ] {
        let repository = Repository { id: 7, name: "acme/shop".to_owned() };
        let expected = PullRequest { number: 42, repository, opened_at: START, state, is_labelled: false };
        assert_eq!(github.pull_request(42).await, Ok(expected));
    }
    assert_eq!(server.lines()[0], "GET /repos/acme/shop/pulls/42");
}

#[tokio::test]
async fn the_label_counts_in_any_letter_case() {
    for (name, is_labelled) in [("Keep-Preview", true), ("keep-previews", false)] {
        let (github, _) = start([pull(json!({"labels": [{"name": "bug"}, {"name": name}]}))]);
        assert_eq!(github.pull_request(42).await.unwrap().is_labelled, is_labelled);
    }
}

#[tokio::test]
async fn any_other_answer_is_no_answer() {
    let changes = [
        json!({"number": 420}),
        json!({"state": "merged"}),
        json!({"state": null}),
        json!({"state": "closed"}),
        json!({"state": "closed", "merged_at": ONE}),
        json!({"state": "closed", "closed_at": ONE, "merged_at": ""}),
        json!({"created_at": "yesterday"}),
        json!({"labels": null}),
        json!({"base": {"repo": null}}),
    ];
    let bodies = ["<html>Unicorn!</html>", "", "[]", "null"].map(|body| Answer::text(200, body));
    for answer in changes.map(pull).into_iter().chain(bodies) {
        let error = start([answer]).0.pull_request(42).await.unwrap_err();
        assert!(error.to_string().contains("does not say whether this pull request is open or closed"), "{error}");
        assert!(!error.is_general() && !error.is_not_found());
    }
}

#[tokio::test]
async fn an_error_names_its_fix_and_only_a_missing_pull_request_names_its_number() {
    let missing = start([error(404, "Not Found")]).0.pull_request(42).await.unwrap_err();
    assert!(missing.to_string().contains("no pull request 42 in acme/shop (404)"));
    assert!(missing.is_not_found() && !missing.is_general());

    for (answer, words, requests) in [
        (not_accessible(), ["(403)", "pull-requests: read"], 1),
        (error(401, &format!("Bad credentials {TOKEN}")), ["(401)", "GITHUB_TOKEN"], 1),
        (unavailable(), ["503", "Try again"], 4),
        (Answer::lost(), ["has not answered", "GITHUB_API_URL"], 4),
    ] {
        let (github, server) = start(vec![answer; 4]);
        let error = github.pull_request(42).await.unwrap_err();
        let text = format!("{error} {error:?}");
        assert!(error.is_general() && words.iter().all(|words| text.contains(words)), "{text}");
        assert!(!text.contains("42") && !text.contains(TOKEN), "{text}");
        assert_eq!(server.seen().len(), requests);
    }
}

/// <https://docs.github.com/en/rest/using-the-rest-api/best-practices-for-using-the-rest-api#use-conditional-requests-if-appropriate>
#[tokio::test]
async fn not_modified_repeats_the_last_answer_for_that_number_only() {
    let closed = pull(json!({"state": "closed", "closed_at": ONE})).with("etag", "W/\"a\"");
    let unchanged = Answer::text(304, "");
    let (github, server) = start([closed, unchanged.clone(), open().with("etag", "W/\"b\""), unchanged.clone(), unchanged]);
    for closed_at in [Some(START + Duration::from_hours(1)), Some(START + Duration::from_hours(1)), None, None] {
        assert_eq!(github.pull_request(42).await.unwrap().state.closed_at(), closed_at);
    }
    assert!(github.pull_request(43).await.is_err());
    let seen = server.seen();
    let etags: Vec<_> = seen.iter().map(|seen| seen.headers.get("if-none-match").map(String::as_str)).collect();
    assert_eq!(etags, [None, Some("W/\"a\""), Some("W/\"a\""), Some("W/\"b\""), None]);
}

/// <https://docs.github.com/en/rest/repos/repos#get-a-repository>
#[tokio::test]
async fn a_repository_has_its_id_and_a_missing_one_concerns_all() {
    let (github, server) = start([Answer::json(200, json!({"id": 7, "full_name": "acme/store"})), error(404, "Not Found")]);
    assert_eq!(github.repository().await, Ok(Repository { id: 7, name: "acme/store".to_owned() }));
    let missing = github.repository().await.unwrap_err();
    assert!(missing.is_not_found() && missing.is_general());
    assert_eq!(server.lines()[0], "GET /repos/acme/shop");
}
