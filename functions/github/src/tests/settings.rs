use super::*;

const URL: &str = "http://127.0.0.1:9";

fn refusal(settings: Settings) -> String {
    let refusal = client(settings).err().unwrap();
    assert!(!refusal.contains(TOKEN), "{refusal}");
    refusal
}

#[test]
fn a_wrong_setting_is_named_without_its_value() {
    for url in ["", "127.0.0.1", "localhost:9", "ftp://127.0.0.1", "http://me:ghs_secret@127.0.0.1", "http://127.0.0.1?a"] {
        assert!(refusal(settings(url)).starts_with("GITHUB_API_URL"), "{url}");
    }
    for repository in ["", "shop", "acme/", "acme/shop/pulls", "acme/..", "acme/shop?a", "https://github.com/acme/shop"] {
        assert!(refusal(Settings { repository: repository.to_owned(), ..settings(URL) }).contains("owner/name"), "{repository}");
    }
    for token in ["ghs_secret\nmore", "Bearer ghs_secret", "“ghs_secret”"] {
        assert!(refusal(Settings { token: Some(token.to_owned()), ..settings(URL) }).starts_with("GITHUB_TOKEN"));
    }
}

#[test]
fn debug_does_not_show_the_token() {
    assert!(!format!("{:?}", settings(URL)).contains(TOKEN));
}

#[tokio::test]
async fn white_space_and_a_trailing_slash_do_not_count() {
    for (token, header) in [(" ghs_secret\r\n", Some("Bearer ghs_secret")), (" ", None)] {
        let server = Server::start([open()]);
        let api_url = format!(" {}/api/v3/\n", server.url);
        let github = client(Settings { api_url, repository: " acme/shop\n".to_owned(), token: Some(token.to_owned()) });
        assert!(github.unwrap().pull_request(42).await.is_ok());
        let seen = &server.seen()[0];
        assert_eq!(seen.line, "GET /api/v3/repos/acme/shop/pulls/42");
        assert_eq!(seen.headers.get("authorization").map(String::as_str), header);
    }
}
