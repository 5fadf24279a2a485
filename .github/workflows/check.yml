# Runs .ci/run and the parts of ./check that have heavy tests, side by side.
# This workflow has never run: only actionlint and zizmor have read it.
name: check
on:
  pull_request:
  push:
    branches: [main]
permissions: {}
cache-mode: none
jobs:
  list:
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - id: list
        shell: bash
        # `./check ci` names CI's own tests, so the part `ci` is selected by its files.
        run: |
          echo .ci/run > commands
          ./check --list | awk '$2 ~ /all/ { print "check", ($1 == "ci" ? "heavy -k test_ci" : $1) }' >> commands
          echo "commands=$(jq -Rnc '[inputs] | unique' commands)" >> "$GITHUB_OUTPUT"

  test:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.list.outputs.commands) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0  # one test builds a released version
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install micromamba, and select the Python of the tests
        run: |
          sudo "$CONDA/bin/conda" create -q -y -p /opt/tools --override-channels -c conda-forge micromamba
          sudo ln -s /opt/tools/bin/micromamba /usr/local/bin/
          sudo apt-get update -qq && sudo apt-get install -y -qq debian-archive-keyring
          echo "$RUNNER_TOOL_CACHE"/Python/3.15.*/x64/bin >> "$GITHUB_PATH"
      # Tests also run as other users, who cannot enter the runner's home.
      - run: sudo cp -R . /opt/asaman
      # The runner has no pyenv, so that one test may skip.
      - run: |
          read -ra words <<< "$COMMAND"
          sudo env PATH="$PATH" JAVA_HOME="$JAVA_HOME_25_X64" RUSTUP_HOME="$HOME/.rustup" CI="$STRICT" "/opt/asaman/${words[0]}" "${words[@]:1}"
        env:
          COMMAND: ${{ matrix.command }}
          STRICT: ${{ matrix.command != 'check pythons' }}
