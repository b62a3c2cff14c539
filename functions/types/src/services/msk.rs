use crate::{HOUR, MINUTE, Type};

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::MSK::Cluster").holds_data().duration(5 * MINUTE, 15 * MINUTE).timeout(HOUR),
    Type::new("AWS::MSK::ServerlessCluster").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
];
