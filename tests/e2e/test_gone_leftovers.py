"""A leftover that does not exist any more leaves the list, also for a person who does not type --yes."""

from __future__ import annotations

from app import ARTIFACTS, App
from emulator import Emulator, seed
from emulator.command import Command


def test_the_log_group_of_a_function_that_never_ran_leaves_the_list(tmp_path):
    with Emulator(wait_scale=0.02) as emulator:
        app, ebb = App.deployed(emulator), Command(ARTIFACTS / "ebb", emulator.endpoint, tmp_path)
        stack = seed.StackBuilder(emulator, "Quiet")
        seed.role(stack, "Role")
        seed.function(stack, "Handler", "Role")
        stack.write()
        app.tear_down(stack.name)
        assert [entry["kind"] for entry in ebb("leftovers", "--json").json["leftovers"]] == ["logGroup"]
        with ebb.on_terminal("leftovers", "delete", stack.name) as terminal:
            terminal.shows("type Quiet: ")
            terminal.type("Quiet\n")
            ended = terminal.end()
        said = " ".join(ended.out.split())
        assert ended.code == 0 and "are taken off the list of leftovers" in said and "1 already gone" in said and "retained" not in said, ended
        assert ebb("leftovers", "--json").json["leftovers"] == []
