//! Compiles only while every public path, signature, field and variant of each release exists. Nothing calls the included
//! functions. `tests/released/README.md` says how they are made.

use std::fs;
use std::path::Path;

#[allow(warnings, clippy::all, reason = "generated")]
mod release_1f67e34 {
    include!("../released/1f67e34/api.rs.in");
}

#[allow(warnings, clippy::all, reason = "generated")]
mod release_2b5cde8 {
    include!("../released/2b5cde8/api.rs.in");
}

#[allow(warnings, clippy::all, reason = "generated")]
mod release_dc5b215 {
    include!("../released/dc5b215/api.rs.in");
}

#[allow(warnings, clippy::all, reason = "generated")]
mod release_5835f0a {
    include!("../released/5835f0a/api.rs.in");
}

#[allow(warnings, clippy::all, reason = "generated")]
mod release_f4f3730 {
    include!("../released/f4f3730/api.rs.in");
}

#[allow(warnings, clippy::all, reason = "generated")]
mod release_9f4a7f7 {
    include!("../released/9f4a7f7/api.rs.in");
}

#[allow(warnings, clippy::all, reason = "generated")]
mod release_c2ee4aa {
    include!("../released/c2ee4aa/api.rs.in");
}

#[allow(warnings, clippy::all, reason = "generated")]
mod release_9b44c52 {
    include!("../released/9b44c52/api.rs.in");
}

#[test]
fn the_api_of_every_release_is_included() -> std::io::Result<()> {
    let mut recorded = 0;
    for release in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("released"))? {
        let release = release?;
        if release.path().join("api.rs.in").exists() {
            let line = format!("include!(\"../released/{}/api.rs.in\");", release.file_name().display());
            assert!(include_str!("released_api.rs").contains(&line), "add a module with {line}");
            recorded += 1;
        }
    }
    assert_ne!(recorded, 0);
    Ok(())
}
