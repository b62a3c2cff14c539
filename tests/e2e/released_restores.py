"""Corrects the steps of a restore that 0.8.0 has given programs, to those of today."""

import re


def without_a_terminal(answer):
    """The import and the undo asked a question that no program can answer, an entry deleted logs, and nothing kept a program from
    deploying while an import remained."""
    (ways,) = answer["waysBack"]
    steps = [step for step in answer["nextCommands"] if "delete-log-group" not in step["command"]]
    first, second = steps[:2]
    first["command"], flags = re.fullmatch(r"(.*) && ebb leftovers \S+ (.*)", first["command"]).groups()
    first["command"] += " --yes"
    imports = " ".join(f"'{logical}={physical}'" for logical, physical in ways["withData"]["import"].items())
    rest = re.sub(r" && ebb leftovers .*", "", second["command"]).replace(" --undo", " --undo --yes")
    second["command"] = f"ebb restore {ways['stack']} --check imported {imports} {flags} && {rest}"
    answer["nextCommands"] = steps
