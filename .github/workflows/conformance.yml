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
  RUSTUP_TOOLCHAIN: "1.95.0"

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
      # Before the credentials, so that a failed build costs nothing.
      - run: make binaries build tests/interop/node_modules
      - uses: aws-actions/configure-aws-credentials@7474bc4690e29a8392af63c5b98e7449536d5c3a # v4.3.1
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
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: always()
        with:
          name: evidence
          path: evidence.json
