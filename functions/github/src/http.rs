//! Sends one request, and follows its redirects.

use std::error::Error;
use std::net::IpAddr;
use std::time::Duration;

use reqwest::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HeaderValue, IF_NONE_MATCH, LOCATION};
use reqwest::redirect::Policy;
use reqwest::{Client, Method, Url};

use crate::reply::Reply;

const TIMEOUT: Duration = Duration::from_secs(20);
const MAX_REDIRECTS: usize = 5;

pub(crate) struct Request {
    pub(crate) method: Method,
    /// What follows the API's address. It begins with a slash, and can have a query.
    pub(crate) path: String,
    pub(crate) json: Option<String>,
    pub(crate) etag: Option<HeaderValue>,
}

impl Request {
    pub(crate) fn get(path: String) -> Self {
        Self { method: Method::GET, path, json: None, etag: None }
    }

    pub(crate) fn is_write(&self) -> bool {
        self.method != Method::GET
    }
}

pub(crate) struct Http {
    client: Client,
    api_url: Url,
    authorization: Option<HeaderValue>,
}

impl Http {
    pub(crate) fn new(api_url: Url, authorization: Option<HeaderValue>) -> Result<Self, String> {
        // It fails only if the process already has a provider, which serves as well.
        #[expect(deprecated, reason = "the AWS clients use ring, and a second provider would lengthen every build")]
        let _ = rustls::crypto::ring::default_provider().install_default();
        // reqwest's own redirects would turn a POST into a GET after a 301, and report that GET's success.
        let mut builder = Client::builder().user_agent("ebb").timeout(TIMEOUT).redirect(Policy::none());
        if is_loopback(&api_url) {
            builder = builder.no_proxy();
        }
        match builder.build() {
            Ok(client) => Ok(Self { client, api_url, authorization }),
            Err(error) => Err(format!(
                "Ebb cannot set up HTTPS for GitHub ({}). Install the system's CA certificates, or set SSL_CERT_FILE.",
                cause(error)
            )),
        }
    }

    /// A redirect that Ebb does not follow is returned as the reply.
    pub(crate) async fn send(&self, request: &Request) -> reqwest::Result<Reply> {
        let first = format!("{}{}", self.api_url.as_str().trim_end_matches('/'), request.path);
        let mut reply = self.send_to(&first, true, request).await?;
        for _ in 0..MAX_REDIRECTS {
            let Some(next) = redirect(&reply) else { break };
            // Once another origin has had a say, it must not choose where the token goes either.
            let is_trusted = reply.is_from_api && next.origin() == self.api_url.origin();
            if request.is_write() && !is_trusted {
                break;
            }
            reply = self.send_to(next.as_str(), is_trusted, request).await?;
        }
        Ok(reply)
    }

    async fn send_to(&self, url: &str, is_trusted: bool, request: &Request) -> reqwest::Result<Reply> {
        let mut builder = self.client.request(request.method.clone(), url).header(ACCEPT, "application/vnd.github+json");
        if is_trusted && let Some(authorization) = &self.authorization {
            builder = builder.header(AUTHORIZATION, authorization);
        }
        if let Some(etag) = &request.etag {
            builder = builder.header(IF_NONE_MATCH, etag);
        }
        if let Some(json) = &request.json {
            builder = builder.header(CONTENT_TYPE, "application/json").body(json.clone());
        }
        let response = builder.send().await?;
        Ok(Reply {
            url: response.url().clone(),
            is_from_api: is_trusted,
            status: response.status().as_u16(),
            headers: response.headers().clone(),
            body: response.bytes().await?.into(),
        })
    }
}

/// GitHub wants the same request again at the new address:
/// <https://docs.github.com/en/rest/using-the-rest-api/best-practices-for-using-the-rest-api#follow-redirects>
fn redirect(reply: &Reply) -> Option<Url> {
    if !matches!(reply.status, 301 | 302 | 307 | 308) {
        return None;
    }
    let next = reply.url.join(reply.header(LOCATION.as_str())?).ok()?;
    // An answer that anyone on the way can change must not decide about a preview.
    let is_safe = next.scheme() == "https" || next.scheme() == reply.url.scheme();
    is_safe.then_some(next)
}

/// A proxy cannot reach this machine's loopback address.
fn is_loopback(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

/// The innermost cause, without the URL, whose number would make one outage look like many.
pub(crate) fn cause(error: reqwest::Error) -> String {
    if error.is_timeout() {
        return format!("no reply within {} seconds", TIMEOUT.as_secs());
    }
    let error = error.without_url();
    let mut innermost: &dyn Error = &error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}
