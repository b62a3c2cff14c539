# cdkd changes its files often. This run fails when the newest cdkd reads a schema that Ebb does not know, when it writes something
# that Ebb does not know or cannot delete, and when its package is deprecated.
name: Newest cdkd
on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: "1.95.0"

concurrency:
  group: interop

jobs:
  interop:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with:
          persist-credentials: false
      # Only reads the cache of CI, because this job runs a package that is not pinned.
      - uses: actions/cache/restore@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          path: ~/.cache/ebb
          key: ebb-${{ env.RUSTUP_TOOLCHAIN }}-${{ hashFiles('Cargo.lock', '**/requirements.txt') }}
      # cdkd needs Node 22.12 or newer.
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: rustup toolchain install --no-self-update --profile minimal "$RUSTUP_TOOLCHAIN"
      # The month of a team moves the clock.
      - run: sudo apt-get update && sudo apt-get install -y libfaketime
      - run: make interop
