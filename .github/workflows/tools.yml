# Compares asaman with the latest uv, Poetry, PDM, Pipenv and pip, on other projects each week.
# This workflow has never run: only actionlint and zizmor have read it.
name: tools
on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:
permissions: {}
cache-mode: none
jobs:
  compare:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: |
          sudo apt-get update -qq && sudo apt-get install -y -qq bubblewrap python3-dev python3-venv
          echo "$RUNNER_TOOL_CACHE"/Python/3.15.*/x64/bin >> "$GITHUB_PATH"
      - run: JAVA_HOME="$JAVA_HOME_25_X64" E2E_SEED="$GITHUB_RUN_NUMBER" tools/raise-lock-tools --long
