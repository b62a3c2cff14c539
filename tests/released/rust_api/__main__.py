"""Prints Rust that compiles only while the public API of a release exists: `python3 tests/released/rust_api FILE.json…`

Each file is rustdoc's JSON of one crate. tests/released/README.md has the commands.
"""

import sys
from pathlib import Path

from crates import Api, Crate
from syntax import Syntax
from uses import uses


def main(files: list[str]) -> None:
    if not files:
        raise SystemExit(__doc__)
    api = Api([Crate.read(Path(file)) for file in sorted(files)])
    print("// Written by tests/released/rust_api. If a line does not compile, a program for this release does not either. Never change it.")
    for path in sorted(api.paths):
        print(f"use {path} as _;")
    for public in sorted(api.public.values(), key=lambda public: public.paths):
        for line in sorted(uses(Syntax(api, public.crate), public)):
            print(f"const _: () = {{ {line} }};")


main(sys.argv[1:])
