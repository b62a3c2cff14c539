"""Makes both Step Functions engines show only what AWS could show of an execution.

Each engine runs an execution in one thread and answers in others, without a lock. A test could then see `SUCCEEDED` without an output, or
`FAILED` without an error.
"""
