//! Writes what is made from the types: the delete policies and the page about supported types. `make types` calls it.

use std::fs;
use std::path::Path;
use std::process::ExitCode;

use ebb_catalog::{page, rights};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

fn main() -> ExitCode {
    if let Err(error) = write(Path::new(ROOT)) {
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    let (deletable, refused) = page::count();
    println!("{deletable} types deletable, {refused} refused");
    ExitCode::SUCCESS
}

/// Writes the delete policies, the list of delete roles and the two files of supported types under `root`.
/// The first two are written only if they have changed.
fn write(root: &Path) -> std::io::Result<()> {
    // The crate includes these files, so a write makes Cargo build everything again.
    for (file, text) in [(rights::FILE, rights::text()?), (rights::roles::FILE, rights::roles::text())] {
        if fs::read_to_string(root.join(file))? != text {
            fs::write(root.join(file), text)?;
        }
    }
    fs::write(root.join(page::NAMES_FILE), page::names())?;
    fs::write(root.join(page::FILE), page::text())
}
