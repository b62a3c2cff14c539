# A tag such as v1.2.0 publishes what `make release` has built and tried on both processors. The tag must have the version in Cargo.toml.
name: Release
on:
  push:
    tags: ["v*"]

permissions: {}

env:
  RUSTUP_TOOLCHAIN: "1.100.1"

# A team can push the tags with its copy. A private copy would pay for these builds, so it needs the repository variable RUN_WORKFLOWS.
jobs:
  linux:
    if: vars.RUN_WORKFLOWS != '' || github.event.repository.visibility == 'public'
    strategy:
      matrix:
        include:
          - {architecture: x86_64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 180
    permissions:
      contents: read
    env:
      ARCHITECTURES: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install --no-self-update --profile minimal "$RUSTUP_TOOLCHAIN"
      - run: make release
      # An artifact would lose the permissions of its files.
      - run: tar -cf "$ARCHITECTURES.tar" -C ~/.cache/ebb/target/dist "ebb-${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: ${{ matrix.architecture }}
          path: ${{ matrix.architecture }}.tar

  macos:
    if: vars.RUN_WORKFLOWS != '' || github.event.repository.visibility == 'public'
    runs-on: macos-15
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install --no-self-update --profile minimal --target x86_64-apple-darwin "$RUSTUP_TOOLCHAIN"
      - run: cargo build --locked --profile dist --package ebb-cli --target aarch64-apple-darwin --target x86_64-apple-darwin
      - run: |
          cp target/aarch64-apple-darwin/dist/ebb ebb-macos-arm64
          cp target/x86_64-apple-darwin/dist/ebb ebb-macos-x86_64
          ./ebb-macos-arm64 --version
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: macos
          path: ebb-macos-*

  publish:
    needs: [linux, macos]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write # to create the release
      id-token: write # to sign the attestations
      attestations: write # to store them
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          merge-multiple: true
      - name: Join the folders
        run: |
          release="ebb-${GITHUB_REF_NAME#v}"
          tar -xf arm64.tar
          # Both jobs build the served command, whose sum is in the template. Two builds can differ, so the second one counts.
          grep -v -e ' ebb-linux-x86_64$' -e ' template.json$' "$release/SHA256SUMS" > sums
          tar -xf x86_64.tar
          cat "$release/SHA256SUMS" >> sums
          sort -u -k2 -k1,1 sums > "$release/SHA256SUMS"
          (cd "$release" && sha256sum --check --quiet SHA256SUMS)
          install -m 755 ebb-macos-* "$release/bin"
          rm "$release/SHA256SUMS-all"
          (cd "$release" && find . -type f -printf '%P\0' | sort -z | xargs -0 sha256sum) > sums
          mv sums "$release/SHA256SUMS-all"
          mkdir files
          tar -czf "files/$release.tar.gz" "$release"
          # `infra/deploy --release URL` and the action read single files.
          find "$release" "$release/bin" -maxdepth 1 -type f ! -name ebb -exec cp {} files \;
      - uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-path: files/*
      - run: gh release create "$GITHUB_REF_NAME" files/* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
