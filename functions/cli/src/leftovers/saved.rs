//! The line on the saved data of deployed stacks, which `ebb leftovers` and `ebb list` both print.

use ebb_api::saving::saved::SavedInStack;
use ebb_render::actions::with_account;

use crate::screen::Screen;

/// Prints the line on the saved data of deployed stacks, if there is any. `account` is `None` without `--account`.
pub(crate) fn show(saved: &[SavedInStack], account: Option<&str>, screen: &Screen) {
    let Some(mut line) = SavedInStack::line(saved) else { return };
    if let Some(account) = account {
        line = with_account(&line, account);
    }
    screen.gap();
    screen.text("", format!("{line}. For details, name a stack in `ebb leftovers`."));
}
