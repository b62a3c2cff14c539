//! What Ebb promises about what stays, as `docs/rules/neighbours.md` says it. The generator notes the links when it makes the resources,
//! so nothing here asks Ebb what needs what.

use std::collections::BTreeSet;

/// Why a resource survives a teardown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    Policy,
    Request,
    /// Only its final snapshot does.
    Snapshot,
    Guard,
    Neighbour,
    Shared,
}

/// What another resource is to a survivor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Link {
    Key,
    /// The alias by which it names its key, or its password.
    Credential,
    /// Its network, or the cluster of an instance.
    Container,
    /// AWS deletes the survivor with it.
    Parent,
    /// A custom resource whose handler would empty it.
    Emptier,
    /// Its delete would certainly empty the survivor, or open it to more readers. It has another link, too.
    Harms,
    /// It configures the survivor, or is a member of it.
    Part,
    /// Anything else without which the survivor does not work.
    Uses,
}

/// The resource `to` is `link` to the resource `from`. Both are `stack/LogicalId`.
#[derive(Clone, Debug)]
pub struct Noted {
    pub from: String,
    pub link: Link,
    pub to: String,
}

/// What the state of another stack does with a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum How {
    Needs,
    Grants,
    Watches,
    Records,
}

/// Another stack that names a resource.
#[derive(Clone, Debug)]
pub struct Tie {
    /// That stack.
    pub by: String,
    pub how: How,
    /// `stack/LogicalId`.
    pub id: String,
    /// The resource is a key, a data store, or a part of one.
    pub is_store: bool,
    pub is_exported: bool,
    /// The other stack is protected.
    pub is_protected: bool,
}

impl Tie {
    /// The stack of the resource.
    pub fn stack(&self) -> &str {
        self.id.split('/').next().unwrap_or_default()
    }

    /// Why the resource survives because of the other stack, if it does.
    pub fn cause(&self) -> Option<Cause> {
        match self.how {
            How::Needs => Some(Cause::Neighbour),
            How::Grants if self.is_store => Some(Cause::Neighbour),
            How::Records => Some(Cause::Shared),
            How::Grants | How::Watches => None,
        }
    }

    /// Whether a teardown is refused before its first delete, unless the resource is retained or confirmed.
    pub fn refuses(&self) -> bool {
        self.how == How::Needs && (self.is_exported || !self.is_store)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Survivor<'a> {
    pub id: &'a str,
    pub cause: Cause,
}

/// What happens to the resource at the end of a link.
enum Follows {
    Goes,
    Stays,
    /// It is a survivor in turn.
    Survives(Cause),
}

fn follows(cause: Cause, link: Link) -> Follows {
    use Cause::{Guard, Neighbour, Policy, Request, Shared, Snapshot};
    use Follows::{Goes, Stays, Survives};
    use Link::{Container, Credential, Emptier, Harms, Key, Parent, Part, Uses};
    match (cause, link) {
        (Snapshot, Key) => Stays,
        (Policy | Request, Harms) => Stays,
        (_, Harms) | (Snapshot, _) | (Policy, Emptier | Parent) | (Policy | Request, Part | Uses) => Goes,
        (_, Container | Emptier) | (Shared, Parent | Uses) => Stays,
        (Policy | Request | Shared, Key | Credential) => Survives(Policy),
        (Shared, Part) => Survives(Neighbour),
        (Request, Parent) | (Guard | Neighbour, _) => Survives(cause),
    }
}

/// All that the generator has noted. Empty for other shapes.
#[derive(Clone, Debug, Default)]
pub struct Promises {
    pub links: Vec<Noted>,
    pub ties: Vec<Tie>,
}

impl Promises {
    /// The links to what stays with `survivor`. Nothing stays because of a resource that does not exist.
    pub fn kept_with<'a>(&'a self, survivor: Survivor<'a>, exists: impl Fn(&str) -> bool) -> Vec<&'a Noted> {
        let (mut kept, mut seen, mut next) = (Vec::new(), BTreeSet::new(), vec![survivor]);
        while let Some(one) = next.pop() {
            if !seen.insert(one) {
                continue;
            }
            for noted in self.links.iter().filter(|noted| noted.from == one.id && noted.to != survivor.id) {
                match follows(one.cause, noted.link) {
                    Follows::Goes => continue,
                    Follows::Survives(cause) if exists(&noted.to) => next.push(Survivor { id: &noted.to, cause }),
                    Follows::Stays | Follows::Survives(_) => {}
                }
                kept.push(noted);
            }
        }
        kept
    }

    /// The resources that survive because of other stacks.
    pub fn survivors(&self) -> impl Iterator<Item = Survivor<'_>> {
        self.ties.iter().filter_map(|tie| Some(Survivor { id: &tie.id, cause: tie.cause()? }))
    }

    /// Those, and all that may stay with them. A shared resource that is also retained keeps as much as a needed one.
    pub fn kept_for_others(&self) -> BTreeSet<&str> {
        let with =
            self.survivors().flat_map(|survivor| self.kept_with(Survivor { cause: Cause::Neighbour, ..survivor }, |_| true));
        self.survivors().map(|survivor| survivor.id).chain(with.map(|noted| noted.to.as_str())).collect()
    }

    /// Whether the state stays as long as another stack does: that one records a resource which uses others of this stack.
    pub fn holds_the_state(&self) -> bool {
        let shared = |id: &str| self.ties.iter().any(|tie| tie.how == How::Records && tie.id == id);
        self.links.iter().any(|noted| shared(&noted.from) && !matches!(noted.link, Link::Part | Link::Emptier | Link::Harms))
    }
}
