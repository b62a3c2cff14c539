//! That one stack reads from another.

use ebb_model::cdkd::state::Import;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Read {
    pub stack: String,
    /// Its region, trimmed and in lower case.
    pub region: String,
    /// Whether it is an import, which blocks the teardown of the other stack. A weak read only sets the order.
    pub strong: bool,
}

impl Read {
    /// A read that sets the order of two stacks and blocks neither.
    pub(crate) fn weak(stack: &str, region: &str) -> Read {
        Read { stack: stack.to_owned(), region: normal(region), strong: false }
    }

    /// Turns each import into a read of its source stack. A `strong` read blocks that stack's teardown.
    pub(crate) fn all(imports: impl IntoIterator<Item = Import>, strong: bool) -> impl Iterator<Item = Read> {
        imports.into_iter().map(move |i| Read { stack: i.source_stack, region: normal(&i.source_region), strong })
    }
}

/// Trims a region and puts it in lower case, which is how cdkd compares the regions of reads.
pub(crate) fn normal(region: &str) -> String {
    region.trim().to_lowercase()
}
