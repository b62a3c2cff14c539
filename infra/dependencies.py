#!/usr/bin/env python3
"""Lists the crates that are compiled into the functions, with their licences, as a page of Markdown."""
import json
import subprocess

FUNCTIONS = ("ebb-planner", "ebb-worker", "ebb-lock-keeper", "ebb-finalizer", "ebb-dashboard", "ebb-cli")


def page():
    command = ["cargo", "metadata", "--format-version=1", "--locked", "--filter-platform=aarch64-unknown-linux-gnu"]
    metadata = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
    packages = {package["id"]: package for package in metadata["packages"]}
    nodes = {node["id"]: node for node in metadata["resolve"]["nodes"]}
    compiled, todo = set(), [id for id, package in packages.items() if package["name"] in FUNCTIONS]
    while todo:
        id = todo.pop()
        if id not in compiled:
            compiled.add(id)
            # A dependency of kind None is a normal one: not for tests or build scripts.
            todo += [one["pkg"] for one in nodes[id]["deps"] if any(kind["kind"] is None for kind in one["dep_kinds"])]
    foreign = [packages[id] for id in compiled if packages[id]["source"]]
    lines = ["# Dependencies", "", "What is compiled into Ebb's functions and its command.", "", "| crate | version | licence | source |", "| --- | --- | --- | --- |"]
    for package in sorted(foreign, key=lambda package: (package["name"], package["version"])):
        licence = package["license"] or f"see {package['license_file']}"
        lines.append(f"| {package['name']} | {package['version']} | {licence} | {package['repository'] or ''} |")
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    print(page(), end="")
