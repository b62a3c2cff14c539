//! Folders of SSM parameters. A program that has `SSM_PATH=/shop/` reads `/shop/flags` with `GetParametersByPath`, and never names it.
//! <https://docs.aws.amazon.com/systems-manager/latest/userguide/sysman-paramstore-hierarchies.html>
//!
//! The word of a folder begins with a slash and does not end with one. No other word does, so `/shop` never means the table `shop`.
//!
//! A policy for `parameter/shop/*` is access to the parameters in that folder. A top folder means only its direct parameters, and
//! a folder in which a stack has its own parameters means only those. Otherwise the previews of one CDK app would need each
//! other.

use super::mentions::{Form, Mention};
use super::nouns::{PARAMETER, is_about_settings, means};
use super::texts::Text;

/// The folders that stand for the parameter `name`. One at the top stands only for what is directly in it, because the previews of
/// an app often have their own folders there, such as `/shop/pr-7/`.
pub(super) fn folders_for_parameter(name: &str) -> Vec<&str> {
    if !name.starts_with('/') {
        return Vec::new();
    }
    let ends = name.match_indices('/').skip(1);
    let mut folders: Vec<&str> = ends.map(|(end, _)| &name[..end]).collect();
    if folders.len() > 1 {
        folders.remove(0);
    }
    folders
}

/// The folder that a variable has as its whole value.
pub(super) fn in_variable<'a>(at: &Text<'a>) -> Option<&'a str> {
    Some(at.text.trim_end_matches(['/', '*'])).filter(|folder| at.is_variable() && folder.starts_with('/'))
}

/// Adds the folders that a text names to its other `mentions`: in a variable whose name hints at parameters, or by an ARN.
pub(super) fn add<'a>(at: &Text<'a>, mentions: &mut Vec<Mention<'a>>) {
    let in_arn = |mention: &Mention<'a>| {
        let Form::Arn { service: "ssm", resource } = mention.form else { return None };
        let is_whole = at.text.trim_end_matches(['/', '*']).ends_with(resource) || at.text.contains(&format!("{resource}/*"));
        let word = resource.strip_prefix("parameter").filter(|folder| is_whole && folder.starts_with('/'))?;
        Some(Mention { word, form: Form::Folder, ..*mention })
    };
    let by_arn: Vec<Mention<'a>> = mentions.iter().filter_map(in_arn).collect();
    mentions.extend(by_arn);
    if let Some(word) = in_variable(at)
        && (means(at.key, PARAMETER) || is_about_settings(at.key))
    {
        mentions.push(Mention { word, form: Form::Folder, region: None, account: None });
    }
}
