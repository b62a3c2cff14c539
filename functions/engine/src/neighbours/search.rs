//! Searches the text of a state piece by piece, with the result that [`Claims::search`] has for the whole text.

use std::collections::BTreeSet;

use super::{Claims, Overlap, Uses};

#[derive(Debug)]
pub struct Search<'a> {
    claims: &'a Claims,
    /// The names of one resource can be in different pieces.
    words: BTreeSet<&'a str>,
    needs: Uses,
}

impl<'a> Search<'a> {
    pub fn for_claims(claims: &'a Claims) -> Self {
        Search { claims, words: BTreeSet::new(), needs: Uses::new() }
    }

    /// Searches the next piece of the text. Pieces have to overlap by more than the longest name.
    pub fn add(&mut self, piece: &str) {
        self.words.extend(self.claims.words_in(piece));
        self.needs.extend(self.claims.needable.search(piece));
    }

    /// Ends the search, and returns what all pieces together share with the stack or need of it.
    pub fn overlap(mut self) -> Overlap {
        let Overlap { shared, needs, .. } = self.claims.search(&Vec::from_iter(self.words).join("\n"));
        self.needs.extend(needs);
        self.claims.with_exports(shared, self.needs)
    }
}
