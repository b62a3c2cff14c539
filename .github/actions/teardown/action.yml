name: Tear down stacks with Ebb
description: Deletes the previews of closed pull requests, or the stacks that you name, and writes the result into the job summary. The job must be signed in to AWS.

inputs:
  previews:
    description: >-
      The names of a pull request's stacks, as a pattern such as Shop-pr-{number}-*. Several are separated by spaces or line breaks.
      Set either this or stack.
  stack:
    description: The stack's name. Several are separated by spaces or line breaks.
  stack-region:
    description: The stack's region, if it has state in more than one. With previews, only the stacks in this region count.
  if-exists:
    description: Succeed if the stack is already gone.
    default: "true"
  dry-run:
    description: Only show what would be deleted.
    default: "false"
  grace:
    description: >-
      With previews, how long the preview of a pull request that is closed but not merged stays whole, as a time such as 3d, or 0.
      The default is 24h.
  delete-everything:
    description: >-
      With previews, delete all that a preview has made, also its retained data and what failed deployments have left.
      Ebb's parameter Previews or AllowDeleteRetained must name the stacks.
    default: "false"
  delete-data:
    description: Also delete what is in buckets, repositories and zones.
    default: "false"
  delete-retained:
    description: Also delete what a DeletionPolicy retains. Needs delete-data, and Ebb's parameter Previews or AllowDeleteRetained.
    default: "false"
  delete-logs:
    description: Also delete the log groups that AWS made for the stack.
    default: "false"
  remove-protection:
    description: Switch deletion protection off.
    default: "false"
  lock-wait:
    description: How long to wait for a deployment that has the stack's lock, in seconds or as a time such as 30min.
  state-bucket:
    description: The state bucket, if it is not the default.
  state-prefix:
    description: The key prefix of cdkd's states, if it is not the one in Ebb's parameter Prefix.
  app-name:
    description: The name of Ebb's stack, if it is not ebb.
  app-region:
    description: The region that Ebb runs in, if it is not the job's.
  app-account:
    description: The account that Ebb runs in, if it is not the job's.
  role-arn:
    description: The target role in the stack's account, if that is not Ebb's.
  external-id:
    description: The external ID that the target role asks for.

outputs:
  result:
    description: How the teardown ended, such as Deleted or Refused. For several stacks or previews, the first result that is no success.
    value: ${{ steps.teardown.outputs.result }}
  exit-code:
    description: The exit code of ebb.
    value: ${{ steps.teardown.outputs.exit-code }}
  json:
    description: A JSON list with the output of each teardown, or with an entry for each preview.
    value: ${{ steps.teardown.outputs.json }}

runs:
  using: composite
  steps:
    - id: source
      name: Look for ebb
      shell: bash
      run: |
        command -v ebb >/dev/null && exit 0
        cd "$GITHUB_ACTION_PATH/../../.."
        # Older versions of macOS have only shasum, which prints the same.
        if command -v sha256sum >/dev/null; then sum=(sha256sum); else sum=(shasum -a 256); fi
        echo "hash=$(find Cargo.toml Cargo.lock functions .ci/rustc .ci/aws_client.py -type f -print0 | sort -z | xargs -0 "${sum[@]}" | "${sum[@]}" | cut -c1-32)" >>"$GITHUB_OUTPUT"
    - id: release
      name: Download ebb
      if: steps.source.outputs.hash
      shell: bash
      # The step starts what it has downloaded, which must not be able to sign in to the repository's other roles.
      run: |
        unset ACTIONS_ID_TOKEN_REQUEST_URL ACTIONS_ID_TOKEN_REQUEST_TOKEN
        exec python3 "$GITHUB_ACTION_PATH/download.py"
      env:
        EBB_INPUTS: ${{ toJSON(inputs) }}
        # In a composite action, only `env` gets these two: https://github.com/actions/runner/issues/2473
        EBB_REPOSITORY: ${{ github.action_repository }}
        EBB_REF: ${{ github.action_ref }}
        GH_TOKEN: ${{ github.token }}
    # A job of a pull request can read a cache of the default branch, but its own cache serves no other pull request.
    - id: cache
      if: steps.source.outputs.hash && !steps.release.outputs.downloaded
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/ebb
        key: ebb-cli-${{ runner.os }}-${{ runner.arch }}-${{ steps.source.outputs.hash }}
    - name: Build ebb
      if: steps.source.outputs.hash && !steps.release.outputs.downloaded && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      # The build scripts of dependencies need no access to AWS.
      run: |
        unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN ACTIONS_ID_TOKEN_REQUEST_TOKEN
        cd "$GITHUB_ACTION_PATH/../../.."
        rustup toolchain install stable --profile minimal --no-self-update
        # As in `make install`, the AWS clients are trimmed and nothing is optimised. Cargo cannot start that script on Windows.
        profile=release
        if [[ $RUNNER_OS != Windows ]]; then
          export RUSTC_WRAPPER="$PWD/.ci/rustc" CARGO_TARGET_DIR="$RUNNER_TEMP/ebb-target" CARGO_INCREMENTAL=0
          profile=dev
        fi
        cargo +stable install --locked --profile "$profile" --path functions/cli --root "$RUNNER_TEMP/ebb"
    # actions/cache would save only after a job that succeeds, and one preview that stays fails the job of every night.
    - name: Save ebb
      if: steps.source.outputs.hash && !steps.release.outputs.downloaded && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ${{ runner.temp }}/ebb
        key: ${{ steps.cache.outputs.cache-primary-key }}
    - id: teardown
      name: Tear down
      shell: bash
      run: |
        [ -z "$EBB_IS_SERVED" ] || unset ACTIONS_ID_TOKEN_REQUEST_URL ACTIONS_ID_TOKEN_REQUEST_TOKEN
        PATH="$PATH:$RUNNER_TEMP/ebb/bin" exec python3 "$GITHUB_ACTION_PATH/teardown.py"
      env:
        EBB_IS_SERVED: ${{ steps.release.outputs.served }}
        # No input becomes a part of a script.
        EBB_INPUTS: ${{ toJSON(inputs) }}
        # With previews, ebb asks GitHub about pull requests, and comments on them.
        GITHUB_TOKEN: ${{ github.token }}
