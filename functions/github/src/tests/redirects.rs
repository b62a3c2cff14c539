//! <https://docs.github.com/en/rest/using-the-rest-api/best-practices-for-using-the-rest-api#follow-redirects>

use super::*;
use crate::{NoAnswer, Written};

fn moved(status: u16, to: &str) -> Answer {
    Answer::text(status, "").with("location", to)
}

fn tokens(server: &Server) -> Vec<bool> {
    server.seen().iter().map(|seen| seen.headers.contains_key("authorization")).collect()
}

#[tokio::test]
async fn a_renamed_repository_gets_the_token() {
    let (github, server) = start([]);
    server.add([moved(301, &format!("{}/repositories/7/pulls/42", server.url)), open()]);
    assert!(github.pull_request(42).await.is_ok());
    assert_eq!(server.lines()[1], "GET /repositories/7/pulls/42");
    assert_eq!(tokens(&server), [true, true]);
}

#[tokio::test]
async fn no_request_has_the_token_after_a_redirect_to_another_origin() {
    let (github, server) = start([]);
    let other = Server::start([moved(302, "/second"), moved(302, &server.url)]);
    server.add([moved(301, &other.url), open()]);
    assert!(github.pull_request(42).await.is_ok());
    assert_eq!((tokens(&server), tokens(&other)), (vec![true, false], vec![false, false]));
}

#[tokio::test]
async fn a_circle_of_redirects_ends() {
    let (github, _) = start(vec![moved(301, "/again"); 20]);
    assert_eq!(github.pull_request(42).await, Err(NoAnswer::Unexpected { status: 301 }));
}

#[tokio::test]
async fn a_redirected_write_stays_a_write() {
    for status in [301, 302, 307, 308] {
        let (github, server) = start([moved(status, "/new"), Answer::json(201, json!({"id": 1}))]);
        assert_eq!(github.write_comment(42, None, "text").await, Ok(Written::Yes));
        let second = &server.seen()[1];
        assert_eq!((second.line.as_str(), second.body.as_str()), ("POST /new", r#"{"body":"text"}"#));
    }
}

#[tokio::test]
async fn a_write_follows_no_redirect_to_another_origin_or_to_a_get() {
    let other = Server::start([]);
    for (status, to) in [(307, other.url.as_str()), (303, "/new")] {
        let (github, server) = start([moved(status, to)]);
        assert_eq!(github.write_comment(42, None, "text").await, Err(NoAnswer::Unexpected { status }));
        assert_eq!((server.seen().len(), other.seen().len()), (1, 0));
    }
}
