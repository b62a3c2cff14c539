//! Says what a run or a sweep deletes.

use crate::{Options, Request, Run};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Scope {
    /// The resources that the states of a stack record.
    #[default]
    Stack,
    /// The entries of a stack's list of leftovers. The option `onlyLeftovers` chooses this.
    Leftovers,
}

impl Options {
    pub fn scope(&self) -> Scope {
        if self.only_leftovers.is_some() { Scope::Leftovers } else { Scope::Stack }
    }
}

impl Request {
    pub fn scope(&self) -> Scope {
        self.options.scope()
    }
}

impl Run {
    pub fn scope(&self) -> Scope {
        self.options.scope()
    }

    /// Returns the stack whose states the run deletes. A run for leftovers has none: if its stack is deployed again, that is a
    /// neighbour like any other, and may have adopted them.
    pub fn own_stack(&self) -> Option<&str> {
        match self.scope() {
            Scope::Stack => Some(&self.stack),
            Scope::Leftovers => None,
        }
    }
}

impl Scope {
    /// Returns the words that go before the name of the stack, as in "delete the leftovers of Shop".
    pub fn before_stack(self) -> &'static str {
        match self {
            Scope::Stack => "",
            Scope::Leftovers => "the leftovers of ",
        }
    }
}
