//! The one comment on a pull request. It can be public, so it has no account ID, and no person's name or reason.

use ebb_model::text;

use super::Row;
use super::ends::{MOST_NAMED, remainder_in_words, why_it_stays};

const DELETED: &str = "**Deleted**";
/// One of these stands between a stack and its deleted data. A stack that is deleted in part is also among those that stay.
const WHOLE: &str = ", with ";
const IN_PART: &str = " in part: ";
/// GitHub takes 65,536 characters, and a line has at most 1,000.
const MOST_LINES: usize = 25;

/// Returns the beginning by which Ebb finds its comment again. `about` tells the workflows of one repository apart. It can have an
/// account ID, and the digest is too short to give that away.
pub fn marker(about: &str) -> String {
    let digest: String = text::digest(about.as_bytes()).chars().take(6).collect();
    format!("<!-- ebb previews {digest} -->")
}

/// Returns the comment. It keeps what the `earlier` one lists as deleted since the same close, because a preview can go in several
/// runs.
pub fn body(marker: &str, row: &Row, earlier: Option<&str>) -> String {
    let closed_at = row.answer.as_ref().and_then(|(pull, _)| pull.state.closed_at());
    let close = format!("<!-- closed {} -->", closed_at.unwrap_or_default().as_millis());
    let mut deleted = Vec::new();
    if let Some(earlier) = earlier.filter(|earlier| closed_at.is_some() && earlier.contains(&close)) {
        let list = earlier.lines().skip_while(|line| *line != DELETED).skip(2).take_while(|line| line.starts_with("- "));
        deleted.extend(list.map(str::to_owned));
    }
    for one in &row.deleted {
        let data = Vec::from_iter(one.data.iter().map(|name| code(name)));
        let word = if row.left.has(&one.stack) { IN_PART } else { WHOLE };
        let with_data = if data.is_empty() { String::new() } else { format!("{word}{}", text::first(&data, MOST_NAMED, ", ")) };
        let name = format!("- {}", code(&one.stack.stack));
        let mut known = deleted.iter_mut().find(|line| line.starts_with(&name));
        if let Some(line) = &mut known {
            **line = line.replace(IN_PART, word);
        }
        match known {
            Some(line) if line.contains(&with_data) => {}
            Some(line) => *line += &with_data,
            None => deleted.push(name + &with_data),
        }
    }
    let mut stays = Vec::from_iter(row.left.stacks.iter().map(|left| format!("- {}", code(&left.stack.stack))));
    for list in &row.left.leftovers {
        let stack = code(&list.stack.stack);
        if list.remains.is_empty() && list.has_data {
            stays.push(format!("- The retained data of {stack}, until a person or a schedule deletes it. `ebb restore` may bring the stack back with it"));
        }
        for one in list.remains.iter().filter(|one| !one.unverified) {
            stays.push(format!("- {} of {stack}: {}", code(&remainder_in_words(one)), why_it_stays(one.standing)));
        }
    }
    stays.dedup();
    let summary = format!("The preview {}. {}", row.verdict.headline, row.verdict.public);
    let mut parts = vec![format!("{marker}\n{close}\n{}", summary.trim_end())];
    for (title, lines) in [(DELETED, deleted), ("**Stays**", stays)] {
        if !lines.is_empty() {
            parts.push(format!("{title}\n\n{}", text::first(&lines, MOST_LINES, "\n")));
        }
    }
    parts.join("\n\n")
}

/// Puts a name into a code span, where Markdown, mentions and links mean nothing. A long run of digits may be an account ID.
fn code(name: &str) -> String {
    let mut shown = String::new();
    let name = text::brief(name, 80).replace('`', "'");
    for part in name.split_inclusive(|c: char| !c.is_ascii_digit()) {
        let rest = part.trim_start_matches(|c: char| c.is_ascii_digit());
        // A name that is cut can end with a part of an ID.
        shown += &if part.len() - rest.len() >= 8 { format!("…{rest}") } else { part.to_owned() };
    }
    format!("`{shown}`")
}
