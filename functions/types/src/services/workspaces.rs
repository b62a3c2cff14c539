use crate::{MINUTE, Type};

pub(super) const TYPES: &[Type] = &[Type::new("AWS::WorkSpaces::Workspace").holds_data().duration(5 * MINUTE, 15 * MINUTE)];
