//! Fixed data for the tests of the screens: previews with the names and the owners that real ones have.

use ebb_model::Instant;

use crate::args::{DEFAULT_APP, Global};
use crate::clock;
use crate::screen::Screen;

pub(crate) const NOW: Instant = clock::IN_TESTS;
pub(crate) const ACCOUNT: &str = "123456789012";
pub(crate) const REGION: &str = "us-east-1";

pub(crate) fn preview(n: usize) -> String {
    let branches = ["fix-login", "new-checkout", "bump-deps", "dark-mode", "retry-mails"];
    format!("Preview-PR-{}-{}", 1202 + n, branches[n % branches.len()])
}

pub(crate) fn owner(n: usize) -> &'static str {
    ["ana@example.com", "maria.gonzalez@platform.example.com", "li.wei@example.com"][n % 3]
}

pub(crate) fn global() -> Global {
    Global { app_name: DEFAULT_APP.into(), ..Global::default() }
}

/// What `print` shows at [`NOW`], on a terminal of 80 columns and on one of 100. No line may be longer, except a command.
pub(crate) fn on_terminals(print: impl Fn(&Screen)) -> String {
    crate::clock::FROZEN.set(NOW);
    let on = |width: usize| {
        let text = Screen::record(width, &print);
        let too_long = text.lines().find(|line| line.chars().count() > width && !line.starts_with("  ebb "));
        assert_eq!(too_long, None, "{text}");
        format!("{:=^width$}\n{text}", format!(" {width} columns "))
    };
    [80, 100].map(on).concat()
}
