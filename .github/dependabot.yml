# One pull request a month for each kind of dependency, because a new lock file makes CI compile everything again. The cooldown gives
# others a week to notice a harmful version. Neither delays a security update.
version: 2
updates:
  - package-ecosystem: cargo
    directories: [/]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      crates: {patterns: ["*"], update-types: [minor, patch]}

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/teardown]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      actions: {patterns: ["*"]}

  - package-ecosystem: npm
    directories: [/.ci/node, /infra/cdk, /tests/interop]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      npm: {patterns: ["*"]}

  - package-ecosystem: uv
    directories: [/.ci/pins]
    allow: [{dependency-type: all}]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      # A new cfn-lint changes which types Ebb deletes, and the emulator corrects the insides of the other two. Each gets its own review.
      python: {patterns: ["*"], exclude-patterns: [cfn-lint, ministack, moto]}
