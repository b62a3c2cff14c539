//! The address, the repository and the token, and their checks.
//!
//! No error repeats the address or the token, because either can hold a secret.

use reqwest::Url;
use reqwest::header::HeaderValue;

pub const DEFAULT_API_URL: &str = "https://api.github.com";

#[derive(Clone, derive_more::Debug)]
#[debug("Settings {{ repository: {repository:?}, .. }}")]
pub struct Settings {
    pub api_url: String,
    /// `owner/name`
    pub repository: String,
    /// Without one, GitHub answers only about public repositories, and Ebb writes no comment.
    pub token: Option<String>,
}

impl Settings {
    pub(crate) fn checked_url(&self) -> Result<Url, String> {
        let fix = format!("Set it to {DEFAULT_API_URL}, or to https://HOST/api/v3 for GitHub Enterprise Server.");
        let url = match Url::parse(self.api_url.trim()) {
            Ok(url) if matches!(url.scheme(), "http" | "https") => url,
            _ => return Err(format!("GITHUB_API_URL is not an address that begins with https:// or http://. {fix}")),
        };
        if !url.username().is_empty() || url.password().is_some() || url.query().is_some() || url.fragment().is_some() {
            return Err(format!("GITHUB_API_URL must not have a user, a password, a ? or a #. {fix}"));
        }
        Ok(url)
    }

    pub(crate) fn checked_repository(&self) -> Result<String, String> {
        let repository = self.repository.trim();
        if let Some((owner, name)) = repository.split_once('/')
            && is_name(owner)
            && is_name(name)
        {
            return Ok(repository.to_owned());
        }
        Err("The repository does not have the form owner/name. Write it like acme/shop, without GitHub's address.".to_owned())
    }

    /// An empty token counts as none, because a CI sets a missing secret to the empty text.
    pub(crate) fn authorization(&self) -> Result<Option<HeaderValue>, String> {
        let token = self.token.as_deref().unwrap_or_default().trim();
        if token.is_empty() {
            return Ok(None);
        }
        match HeaderValue::from_str(&format!("Bearer {token}")) {
            Ok(mut value) if token.bytes().all(|byte| byte.is_ascii_graphic()) => {
                value.set_sensitive(true);
                Ok(Some(value))
            }
            _ => Err("GITHUB_TOKEN has a space, a line break or another character that no token has. Set it to the token alone."
                .to_owned()),
        }
    }
}

/// The name becomes part of a path, in which `..`, `/` or `?` would lead to another resource.
fn is_name(text: &str) -> bool {
    !matches!(text, "" | "." | "..") && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}
