use crate::{HOUR, MINUTE, Type};

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::SageMaker::Domain").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::SageMaker::Endpoint").duration(15, MINUTE),
];
