const GONE: &[Match] = &["EntityNotFoundException"];
const CHANGED: Retry = ("ConcurrentModificationException", 2, MINUTE);
/// AWS tests a new connection for minutes, and refuses its delete until then.
const BEING_TESTED: Retry = ("InvalidInputException~is in progress and cannot be deleted", 10, 15 * MINUTE);
const TIMED_OUT: Retry = ("OperationTimeoutException", 5, 2 * MINUTE);

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Glue::Connection").provider(&["glue:DeleteConnection"]).gone(GONE).retry(&[BEING_TESTED, TIMED_OUT]),
    Type::new("AWS::Glue::Crawler")
        .provider(&["glue:DeleteCrawler", "glue:GetCrawler", "glue:StopCrawler"])
        .duration(1, MINUTE)
        .gone(GONE)
        .retry(&[("CrawlerRunningException", 10, 10 * MINUTE), ("SchedulerTransitioningException", 5, 2 * MINUTE), TIMED_OUT])
        .note("stopped first"),
    Type::new("AWS::Glue::Database")
        .provider(&["glue:DeleteDatabase", "glue:GetDatabase", "glue:GetTables"])
        .compared()
        .duration(1, 4)
        .gone(GONE)
        .retry(&[CHANGED, TIMED_OUT])
        .guard(Guard::Data)
        .contains(&["AWS::Glue::Table"])
        .note("tables in it that the stack does not record are deleted only with `deleteData`"),
    Type::new("AWS::Glue::Job").provider(&["glue:DeleteJob", "glue:GetJob"]).compared().gone(GONE).retry(&[TIMED_OUT]),
    Type::new("AWS::Glue::Registry")
        .guard(Guard::Data)
        .contains(&["AWS::Glue::Schema"])
        .gone(GONE)
        .note("AWS deletes its schemas with it"),
    Type::new("AWS::Glue::SecurityConfiguration").provider(&["glue:DeleteSecurityConfiguration"]).gone(GONE),
    Type::new("AWS::Glue::Table")
        .provider(&["glue:DeleteTable"])
        .duration(1, 3)
        .gone(GONE)
        .retry(&[CHANGED, TIMED_OUT, ("ResourceNotReadyException", 5, 2 * MINUTE)])
        .before(&[("AWS::Glue::Database", &[By::Property("DatabaseName")])]),
    Type::new("AWS::Glue::Trigger")
        .provider(&["glue:DeleteTrigger", "glue:GetTrigger", "glue:StopTrigger"])
        .duration(2, 15)
        .gone(GONE)
        .retry(&[CHANGED, TIMED_OUT])
        .note("stopped first"),
    Type::new("AWS::Glue::Workflow").provider(&["glue:DeleteWorkflow"]).duration(1, 3).gone(GONE).retry(&[CHANGED, TIMED_OUT]),
];
