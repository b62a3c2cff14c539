"""The stack to tear down. It has many types, but few enough resources for several teardowns in a row."""

from __future__ import annotations

from random import Random

from emulator import Emulator, seed


def chaos_stack(emulator: Emulator, name: str, rng: Random) -> seed.StackBuilder:
    """Make a stack with a network, a NAT gateway, a function, a bucket with objects, custom resources, roles and others, and write its state.
    The number of parameters that depend on one another is random."""
    stack = seed.StackBuilder(emulator, name)
    network = seed.vpc_stack(stack, cidr="10.40", full=False)
    seed.vpc_function(stack, network)
    seed.handler(stack, "Handler")
    seed.custom_resource(stack, "Seeded", "Handler")
    seed.custom_resource(stack, "Slow", "Handler", mode="later", Seconds=1)
    seed.bucket(stack, "Uploads", objects=3, versioned=True, auto_delete=True)
    seed.bucket_policy(stack, "UploadsPolicy", "Uploads")
    seed.queue(stack, "Jobs")
    seed.queue_policy(stack, "JobsPolicy", "Jobs")
    seed.topic(stack, "News")
    seed.subscription(stack, "NewsToJobs", "News", "Jobs")
    seed.rule(stack, "Nightly", "Jobs")
    seed.alarm(stack, "JobsAge", needs=["Jobs"])
    seed.table(stack, "Carts")
    seed.key(stack, "DataKey")
    seed.key_alias(stack, "DataKeyAlias", "DataKey")
    seed.secret(stack, "Password")
    seed.role(stack, "FlowRole", service="states.amazonaws.com")
    seed.managed_policy(stack, "Boundary", "FlowRole", versions=2)
    seed.state_machine(stack, "Flow", "FlowRole")
    seed.role(stack, "PipeRole", service="pipes.amazonaws.com")
    for number in range(3):
        _pipe(stack, f"Pipe{number}")
    for number in range(rng.randint(2, 5)):
        seed.parameter(stack, f"Setting{number}", needs=[f"Setting{number - 1}"] if number and rng.random() < 0.6 else [])
    stack.write()
    return stack


def _pipe(stack: seed.StackBuilder, logical: str) -> None:
    """A resource of a type without a provider, so that Cloud Control deletes it."""
    properties = {"Name": stack.named(logical), "Source": stack.arn("Jobs"), "Target": stack.physical("News"), "RoleArn": stack.arn("PipeRole"),
                  "DesiredState": "STOPPED"}
    arn = stack.client("pipes").create_pipe(**properties)["Arn"]
    stack.add(logical, "AWS::Pipes::Pipe", properties["Name"], properties, needs=["Jobs", "News", "PipeRole"], attributes={"Arn": arn}, by="cc-api")


def neighbour_stack(emulator: Emulator, name: str) -> seed.StackBuilder:
    """Make a second stack with the same types, which must not change, and write its state."""
    stack = seed.StackBuilder(emulator, name)
    seed.vpc_stack(stack, cidr="10.60", full=False)
    seed.table(stack, "Accounts")
    seed.role(stack, "Role")
    seed.policy(stack, "Policy", "Role")
    seed.queue(stack, "Letters")
    seed.bucket(stack, "Archive", objects=2)
    stack.write()
    return stack
