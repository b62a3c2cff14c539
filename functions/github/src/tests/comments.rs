//! The bodies and statuses follow <https://docs.github.com/en/rest/issues/comments>.

use super::*;
use crate::{Comment, Written};

const MARKER: &str = "<!-- ebb -->";
const BODY: &str = "<!-- ebb -->\nDeleted.";
const LIST: &str = "GET /repos/acme/shop/issues/42/comments?per_page=100&page=1";
const POST: &str = "POST /repos/acme/shop/issues/42/comments";

fn by_bot(id: u64, body: &str) -> Value {
    json!({"id": id, "body": body, "user": {"id": 1, "login": "github-actions[bot]", "type": "Bot"}})
}

fn by_user(id: u64, user: u64) -> Value {
    json!({"id": id, "body": BODY, "user": {"id": user, "login": "someone", "type": "User"}})
}

fn list(comments: &[Value]) -> Answer {
    Answer::json(200, json!(comments))
}

fn created() -> Answer {
    Answer::json(201, by_bot(5, BODY))
}

fn earlier() -> Comment {
    Comment { id: 5, body: BODY.to_owned() }
}

#[tokio::test]
async fn the_own_comment_begins_with_the_marker_and_can_be_on_any_page() {
    let first = list(&[by_bot(1, &format!("> {BODY}")), json!({"id": 2, "body": BODY, "user": null})]).with_next_page("/2");
    let (github, server) = start([first, list(&[by_bot(5, BODY)])]);
    assert_eq!(github.own_comment(42, MARKER).await, Ok(Some(earlier())));
    assert_eq!(server.seen().len(), 2);
}

#[tokio::test]
async fn a_strangers_copy_of_the_marker_is_not_taken() {
    let comments = list(&[by_user(4, 100), by_user(5, 200)]);
    // An app's token has no user: https://github.com/actions/create-github-app-token/issues/258
    for (user, found) in [(Answer::json(200, json!({"id": 200, "type": "User"})), Some(earlier())), (not_accessible(), None)] {
        let (github, server) = start([comments.clone(), user]);
        assert_eq!(github.own_comment(42, MARKER).await, Ok(found));
        assert_eq!(server.lines(), [LIST, "GET /user"]);
    }
}

#[tokio::test]
async fn a_comment_is_created_left_alone_or_changed_in_place() {
    let (github, server) = start([created(), unavailable(), Answer::json(200, by_bot(5, "new"))]);
    assert_eq!(github.write_comment(42, None, BODY).await, Ok(Written::Yes));
    assert_eq!(github.write_comment(42, Some(&earlier()), BODY).await, Ok(Written::Unchanged));
    assert_eq!(github.write_comment(42, Some(&earlier()), "new").await, Ok(Written::Yes));
    let patch = "PATCH /repos/acme/shop/issues/comments/5";
    assert_eq!(server.lines(), [POST, patch, patch]);
    assert_eq!(server.seen()[2].body, r#"{"body":"new"}"#);
}

#[tokio::test]
async fn a_token_that_may_not_write_tries_once() {
    for answer in [not_accessible(), error(404, "Not Found")] {
        let (github, server) = start([answer]);
        assert_eq!(github.write_comment(42, None, BODY).await, Ok(Written::NotAllowed));
        assert_eq!(github.own_comment(43, MARKER).await, Ok(None));
        assert_eq!(github.write_comment(43, None, BODY).await, Ok(Written::NotAllowed));
        assert_eq!(server.lines(), [POST]);
    }
}

#[tokio::test]
async fn without_a_token_there_is_no_comment_and_no_request() {
    let server = Server::start([]);
    let github = client(Settings { token: None, ..settings(&server.url) }).unwrap();
    assert_eq!(github.own_comment(42, MARKER).await, Ok(None));
    assert_eq!(github.write_comment(42, None, BODY).await, Ok(Written::NotAllowed));
    assert!(server.seen().is_empty());
}

#[tokio::test]
async fn a_locked_conversation_or_a_deleted_comment_stops_no_other_comment() {
    // GitHub's GraphQL schema has this message for the value LOCKED of CommentCannotUpdateReason.
    let locked = error(403, "Unable to create comment because issue is locked.");
    let (github, _) = start([locked, error(404, "Not Found"), created()]);
    assert_eq!(github.write_comment(40, None, BODY).await, Ok(Written::NotAllowed));
    assert_eq!(github.write_comment(41, Some(&earlier()), "new").await, Ok(Written::NotAllowed));
    assert_eq!(github.write_comment(42, None, BODY).await, Ok(Written::Yes));
}

#[tokio::test]
async fn a_lost_reply_makes_no_second_comment() {
    for lost in [Answer::lost(), Answer::text(502, "")] {
        let (github, server) = start([lost.clone(), list(&[by_bot(5, BODY)])]);
        assert_eq!(github.write_comment(42, None, BODY).await, Ok(Written::Yes));
        assert_eq!(server.lines(), [POST, LIST]);

        let (github, server) = start([lost.clone(), list(&[]), created()]);
        assert_eq!(github.write_comment(42, None, BODY).await, Ok(Written::Yes));
        assert_eq!(server.lines(), [POST, LIST, POST]);

        let (github, server) = start(vec![lost; 5]);
        assert!(github.write_comment(42, None, BODY).await.is_err());
        assert_eq!(server.lines(), [POST, LIST, LIST, LIST, LIST]);
    }
}

#[tokio::test]
async fn a_rate_limit_is_no_missing_permission() {
    let (github, server) = start([secondary_limit(), created()]);
    assert_eq!(github.write_comment(42, None, BODY).await, Ok(Written::Yes));
    assert_eq!(server.times(), [0, 60_000]);
}

#[tokio::test]
async fn a_success_without_a_comment_is_not_written() {
    assert!(start([Answer::text(200, "<html>Sign in</html>")]).0.write_comment(42, None, BODY).await.is_err());
}

#[tokio::test]
async fn no_minute_has_more_than_sixty_writes() {
    let (github, server) = start(vec![created(); 130]);
    for number in 0..130 {
        assert_eq!(github.write_comment(number, None, BODY).await, Ok(Written::Yes));
    }
    assert_eq!(server.times(), [vec![0; 60], vec![60_000; 60], vec![120_000; 10]].concat());
}
