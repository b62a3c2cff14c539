name: CI
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A new Rust brings new lints, which must not fail a change that has nothing to do with them. weekly.yml tries the newest one.
env:
  RUSTUP_TOOLCHAIN: "1.95.0"

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with:
          persist-credentials: false
          # `make python` compares the list of unchecked files with its earlier versions.
          fetch-depth: 0
      # Keeps the compiled AWS clients, which saves a quarter of an hour.
      - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          path: ~/.cache/ebb
          key: ebb-${{ env.RUSTUP_TOOLCHAIN }}-${{ hashFiles('Cargo.lock', '**/requirements.txt') }}
      - run: rustup toolchain install --no-self-update --profile minimal --component clippy,rustfmt "$RUSTUP_TOOLCHAIN"
      - run: .ci/run lint build demo node chaos

  test:
    strategy:
      fail-fast: false
      matrix:
        part: [1/3, 2/3, 3/3]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      PART: ${{ matrix.part }}
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with:
          persist-credentials: false
      # Only `check` writes the cache, because it compiles everything that these jobs do, and more.
      - uses: actions/cache/restore@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          path: ~/.cache/ebb
          key: ebb-${{ env.RUSTUP_TOOLCHAIN }}-${{ hashFiles('Cargo.lock', '**/requirements.txt') }}
      - run: rustup toolchain install --no-self-update --profile minimal "$RUSTUP_TOOLCHAIN"
      - run: .ci/run "test=$PART" "test-slow=$PART"
