# A tag such as v1.2.0 publishes the files of `make release`. The tag must have the version in Cargo.toml.
name: Release
on:
  push:
    tags: ["v*"]

permissions: {}

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    permissions:
      contents: write # to create the release
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with:
          persist-credentials: false
      - run: rustup update --no-self-update stable
      - run: make release
      - run: gh release create "$GITHUB_REF_NAME" ~/.cache/ebb/target/dist/ebb-"${GITHUB_REF_NAME#v}"/* --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
