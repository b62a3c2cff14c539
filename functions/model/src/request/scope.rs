//! Says what a run or a sweep deletes.

use serde_json::Value;

use crate::id::nesting;
use crate::{Options, Request, RequestOption, Run};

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

    /// Says whether `stack` is the one whose state the run deletes, or is nested in it. A run for leftovers deletes no state: if its
    /// stack is deployed again, that is a neighbour like any other, and may have adopted them.
    pub fn deletes_state_of(&self, stack: &str) -> bool {
        self.scope() == Scope::Stack && nesting::is_within(stack, &self.stack)
    }
}

impl Scope {
    /// Reads the scope of a request that may be invalid: it is for leftovers if `onlyLeftovers` is anything but `null` or `false`.
    pub fn from_input(request: &Value) -> Scope {
        match request[RequestOption::OnlyLeftovers] {
            Value::Null | Value::Bool(false) => Scope::Stack,
            _ => Scope::Leftovers,
        }
    }

    /// Returns the words that go before the name or the number of stacks, as in "delete the leftovers of Shop".
    pub fn before_stack(self) -> &'static str {
        match self {
            Scope::Stack => "",
            Scope::Leftovers => "the leftovers of ",
        }
    }
}
