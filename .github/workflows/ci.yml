name: CI
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-latest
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
          key: ebb-${{ hashFiles('Cargo.lock', '**/requirements.txt') }}
      - run: rustup update --no-self-update stable
      - run: .ci/run
