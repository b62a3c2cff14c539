//! Reads the text of a state that is too large or in another encoding, in overlapping pieces.

use ebb_engine::log_groups::named::NamedLogs;
use ebb_engine::neighbours::importers::imports_in_text;
use ebb_model::cdkd::encoding::Encoding;
use ebb_model::cdkd::state::Import;
use ebb_model::{Bucket, Result, RunError, RunResult, text};

/// In bytes. Sixteen states can be read at the same time.
const PIECE: usize = 4 << 20;
/// Longer than any name or import. Both numbers are even, so no piece begins inside a unit of UTF-16.
const OVERLAP: usize = 64 << 10;

/// What Ebb knows of such a state without the stack that it is compared with.
#[derive(Debug)]
pub struct Outline {
    /// Why it cannot be parsed.
    pub why: RunError,
    pub imports: Vec<Import>,
    pub log_groups: NamedLogs,
    /// The ARN of the key that encrypts it, if a customer's key does.
    pub kms_key: Option<String>,
}

/// One piece of the text.
pub struct Piece<'a> {
    pub text: &'a str,
    is_last: bool,
    kms_key: Option<&'a str>,
}

/// Passes each piece to `see`. Returns whether the object exists. It is an error if the object changes meanwhile.
pub async fn read(bucket: &dyn Bucket, key: &str, mut see: impl FnMut(Piece<'_>)) -> Result<bool> {
    let Some(mut object) = bucket.get_piece(key, 0, PIECE).await? else { return Ok(false) };
    let (encoding, mut first) = (Encoding::detect(&object.body), 0);
    loop {
        let is_last = object.body.len() != PIECE;
        see(Piece { text: &encoding.decode(&object.body), is_last, kms_key: object.kms_key.as_deref() });
        if is_last {
            return Ok(true);
        }
        first += PIECE - OVERLAP;
        let next = bucket.get_piece(key, first, PIECE).await?.filter(|next| next.etag == object.etag);
        object = next.ok_or_else(|| RunResult::Error.because(text::display(&format!("{key} changed while Ebb read it"))))?;
    }
}

/// Collects the imports, log groups and KMS key of a state that cannot be parsed because of `why`. `None` if it does not exist
/// any more.
pub(crate) async fn outline(bucket: &dyn Bucket, key: &str, why: RunError) -> Result<Option<Outline>> {
    let mut outline = Outline { why, imports: Vec::new(), log_groups: NamedLogs::default(), kms_key: None };
    let see = |Piece { text, is_last, kms_key }: Piece<'_>| {
        outline.kms_key = kms_key.map(str::to_owned);
        outline.log_groups.add_text(text);
        // An import that the end of a piece cuts is whole in the next one.
        let whole = if is_last { text } else { text.rsplit_once('}').map_or(text, |(whole, _)| whole) };
        let imports = if whole.contains("sourceStack") { imports_in_text(whole.as_bytes()) } else { Vec::new() };
        for import in imports {
            if !outline.imports.contains(&import) {
                outline.imports.push(import);
            }
        }
    };
    let exists = read(bucket, key, see).await?;
    Ok(exists.then_some(outline))
}
