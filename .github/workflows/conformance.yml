# Tries Ebb in a sandbox account, which costs money. tests/conformance/README.md has the set-up.
name: Conformance
on:
  workflow_dispatch:
    inputs:
      account:
        description: The ID of the sandbox account. With it, you agree to a run of about 0.20 USD, or 1 USD with the database
        required: true
      region:
        description: The region
        required: true
        default: us-east-1
      slow:
        description: Add a database and a function in a VPC (two to three hours)
        type: boolean
        default: false

permissions: {}

env:
  RUSTUP_TOOLCHAIN: "1.100.1"

# A run is never cancelled for a newer one, because it has to clean up.
concurrency:
  group: conformance

jobs:
  conformance:
    if: vars.SANDBOX_ROLE != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions:
      contents: read
      id-token: write # to assume the role
    env:
      ACCOUNT: ${{ inputs.account }}
      CONFIRM: ${{ inputs.account }}
      SLOW: ${{ inputs.slow && '1' || '0' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # Only reads the cache of CI, because this job runs a package that is not pinned.
      - uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/ebb
          key: ebb-${{ env.RUSTUP_TOOLCHAIN }}-${{ hashFiles('Cargo.lock', '**/requirements.txt') }}
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: rustup toolchain install --no-self-update --profile minimal "$RUSTUP_TOOLCHAIN"
      # Before the credentials, so that a failed build costs nothing.
      - run: make binaries build tests/interop/node_modules
      - uses: aws-actions/configure-aws-credentials@789683517d297d8e6dae7a179e3ab5483a61a739 # v6.3.3
        with:
          role-to-assume: ${{ vars.SANDBOX_ROLE }}
          aws-region: ${{ inputs.region }}
          role-duration-seconds: 21600
      # Its limit leaves time for the next step.
      - run: exec make conformance
        timeout-minutes: 240
      - name: Finish the clean-up of a run that was killed
        if: always()
        run: |
          if [ -e ".conformance-$ACCOUNT.json" ]; then make conformance; fi
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: always()
        with:
          name: evidence
          path: evidence.json
