use crate::{HOUR, MINUTE, Type};

pub(super) const TYPES: &[Type] = &[Type::new("AWS::AmazonMQ::Broker").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR)];
