const ACTIONS: &[&str] = &[
    "servicediscovery:DeleteNamespace",
    "servicediscovery:DeleteService",
    "servicediscovery:DeregisterInstance",
    "servicediscovery:GetNamespace",
    "servicediscovery:GetOperation",
    "servicediscovery:ListInstances",
    "servicediscovery:ListServices",
    "servicediscovery:ListTagsForResource",
];
const GONE: &[Match] = &["NamespaceNotFound"];
const BUSY: &[Retry] = &[("DuplicateRequest", 5, 5 * MINUTE)];
const IN_USE: &[Retry] = &[("ResourceInUse", 10, 330)];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::ServiceDiscovery::HttpNamespace")
        .provider(ACTIONS)
        .compared()
        .has_blockers()
        .duration(3, MINUTE)
        .gone(GONE)
        .retry(BUSY)
        .in_use(IN_USE),
    Type::new("AWS::ServiceDiscovery::PrivateDnsNamespace")
        .provider(ACTIONS)
        .compared()
        .has_blockers()
        .duration(45, 2 * MINUTE)
        .gone(GONE)
        .retry(BUSY)
        .in_use(IN_USE),
    Type::new("AWS::ServiceDiscovery::PublicDnsNamespace")
        .provider(ACTIONS)
        .compared()
        .has_blockers()
        .duration(45, 2 * MINUTE)
        .gone(GONE)
        .retry(BUSY)
        .in_use(IN_USE),
    Type::new("AWS::ServiceDiscovery::Service")
        .provider(&[
            "servicediscovery:DeleteService",
            "servicediscovery:DeregisterInstance",
            "servicediscovery:GetService",
            "servicediscovery:ListInstances",
        ])
        .compared()
        .has_blockers()
        .duration(1, 90)
        .gone(&["ServiceNotFound"])
        .in_use(&[("ResourceInUse", 10, 15 * MINUTE)])
        .note("with `deleteData`, instances that are left are deregistered first"),
];
