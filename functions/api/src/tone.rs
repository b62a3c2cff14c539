//! How serious a piece of news is. Every screen takes its colour from this.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Good,
    /// A person should know something.
    Note,
    Bad,
}

impl Tone {
    /// Returns the name of the tone's CSS class.
    pub fn class(self) -> &'static str {
        match self {
            Tone::Good => "good",
            Tone::Note => "note",
            Tone::Bad => "bad",
        }
    }
}
