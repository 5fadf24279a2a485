name: asaman
description: Verifies that Python wheels match their source, or builds reproducible ones
inputs:
  mode:
    description: Either "sync", "verify" or "build"; "install" only puts asaman into $RUNNER_TEMP/asaman/bin
    default: build
  targets:
    description: The locks, requirements files or folders of wheels to verify, one a line; by default the project's lock
    default: ""
  quick:
    description: With "false" the verification rebuilds the wheels, which needs a sandbox
    default: "true"
  repository:
    description: With "true" the verification also compares each release with its repository
    default: "false"
  since:
    description: Verify only what is new since this commit, branch or tag; if empty, verify everything
    default: ${{ github.event.pull_request.base.sha }}
  requirements:
    description: The lock or requirements file to sync or build; by default the project's. The mode build prefers requirements.txt
    default: ""
  output:
    description: The folder that the wheels go to
    default: wheels
  stress:
    description: With "true" every wheel is rebuilt twice under different conditions and must come out the same
    default: "false"
  verify:
    description: The old name of stress
    default: "false"
  check:
    description: With "true" the verified file must list the hashes of these very wheels; in sync mode this is --locked
    default: "false"
  arguments:
    description: More arguments for asaman, one a line
    default: ""
  version:
    description: The version of asaman to take from PIP_FIND_LINKS, or else from this action's own checkout; never from an index
    default: ""
  wheel:
    description: The address of a wheel of asaman, ending with "#sha256=HASH", instead of this action's own checkout
    default: ""
  cache:
    description: Whether the runner's cache keeps the built asaman; "auto" does in verify mode, but not for forks and tags
    default: auto
  token:
    description: A token for this GitHub host, with which the verification fetches the repositories of packages
    default: ""
outputs:
  wheels:
    description: The folder of wheels, as an absolute path
    value: ${{ steps.build.outputs.wheels }}
  json:
    description: The file with the outcome as JSON; there is none in sync mode
    value: ${{ steps.build.outputs.json || steps.verify.outputs.json }}
runs:
  using: composite
  steps:
    - name: Install asaman
      id: install
      shell: bash
      env:
        MODE: ${{ inputs.mode }}
        VERSION: ${{ inputs.version }}
        WHEEL: ${{ inputs.wheel }}
        CACHE: ${{ inputs.cache }}
        FORK: ${{ github.event.pull_request.head.repo.id != github.event.pull_request.base.repo.id }}
      run: bash "$GITHUB_ACTION_PATH/tools/action-install.sh"

    - name: Restore the built asaman
      if: steps.install.outputs.key
      id: restore
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae  # v5.0.5
      with:
        path: ${{ steps.install.outputs.path }}
        key: ${{ steps.install.outputs.key }}

    - name: Start asaman, which builds it if needed
      shell: bash
      run: |
        "$RUNNER_TEMP/asaman/bin/asaman" --version

    # Saved now and not at the end of the job, when the code of packages may have run.
    - name: Save the built asaman
      if: steps.install.outputs.key && steps.restore.outputs.cache-hit != 'true'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae  # v5.0.5
      with:
        path: ${{ steps.install.outputs.path }}
        key: ${{ steps.install.outputs.key }}

    - name: Build wheels
      if: inputs.mode == 'sync' || inputs.mode == 'build'
      id: build
      shell: bash
      env:
        MODE: ${{ inputs.mode }}
        REQUIREMENTS: ${{ inputs.requirements }}
        OUTPUT: ${{ inputs.output }}
        STRESS: ${{ inputs.stress }}
        VERIFY: ${{ inputs.verify }}
        CHECK: ${{ inputs.check }}
        QUICK: ${{ inputs.quick }}
        REPOSITORY: ${{ inputs.repository }}
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        bash "$GITHUB_ACTION_PATH/tools/action-switches.sh"
        bin=$RUNNER_TEMP/asaman/bin
        json=$RUNNER_TEMP/asaman.json
        {
          echo "wheels=$(python3 -I -c 'import os, sys; print(os.path.realpath(sys.argv[1]))' "$OUTPUT" | tr -d '\n')"
          [ "$MODE" = sync ] || echo "json=$json"
        } >> "$GITHUB_OUTPUT"

        if [ "$MODE" = sync ]; then
          arguments=(sync ${REQUIREMENTS:+"--requirement=$REQUIREMENTS"})
          [ "$OUTPUT" = wheels ] || arguments+=(-o "$OUTPUT")
          [ "$CHECK" != true ] || arguments+=(--locked)
        else
          if [ -z "$REQUIREMENTS" ] && [ -f requirements.txt ]; then
            REQUIREMENTS=requirements.txt
          fi
          arguments=(${REQUIREMENTS:+-r "$REQUIREMENTS"} -o "$OUTPUT" --json "$json")
        fi
        if [ "$STRESS" = true ] || [ "$VERIFY" = true ]; then
          [ "$MODE" != sync ] || { echo 'error: the input "stress" is for the mode build' >&2; exit 2; }
          arguments+=(--check)
        fi
        while IFS= read -r argument; do
          if [ -n "$argument" ]; then
            arguments+=("$argument")
          fi
        done <<< "$ARGUMENTS"

        status=0
        "$bin/asaman" "${arguments[@]}" | tee "$RUNNER_TEMP/asaman.txt" || status=$?
        # The table is also shown in the job's page; indented, it is text and nothing else. GitHub drops more than 1 MiB.
        {
          printf '### asaman\n\n'
          LC_ALL=C awk '
            (size += length($0) + 5) > 1000000 { print "\nThe log of this job has the rest."; exit }
            { print "    " $0 }' "$RUNNER_TEMP/asaman.txt"
        } >> "$GITHUB_STEP_SUMMARY"
        if [ "$status" = 0 ] && [ "$CHECK" = true ] && [ "$MODE" != sync ]; then
          "$bin/asaman-generate" --check -w "$OUTPUT" ${REQUIREMENTS:+"$REQUIREMENTS"}
        fi
        exit "$status"

    - name: Verify wheels
      if: inputs.mode == 'verify'
      id: verify
      shell: bash
      env:
        TARGETS: ${{ inputs.targets }}
        QUICK: ${{ inputs.quick }}
        REPOSITORY: ${{ inputs.repository }}
        CHECK: ${{ inputs.check }}
        STRESS: ${{ inputs.stress }}
        VERIFY: ${{ inputs.verify }}
        SINCE: ${{ inputs.since }}
        ARGUMENTS: ${{ inputs.arguments }}
        TOKEN: ${{ inputs.token }}
        PULL_BASE: ${{ github.event.pull_request.base.sha }}
        PULL_HEAD: ${{ github.event.pull_request.head.sha }}
      run: |
        bash "$GITHUB_ACTION_PATH/tools/action-switches.sh"
        if [ -n "$TOKEN" ]; then
          export ASAMAN_GIT_TOKENS="${GITHUB_SERVER_URL#*://}=$TOKEN"
        fi
        unset TOKEN
        refuse() {
          echo "error: $1" >&2
          exit 2
        }
        # On this event actions/checkout takes the base. A shallow clone shows parents only in the commit's own text.
        if [ "${GITHUB_EVENT_NAME-}" = pull_request_target ] && [ "$SINCE" != HEAD ] \
          && [ "$(git rev-parse HEAD)" != "$PULL_HEAD" ] && ! grep -qxF "parent $PULL_HEAD" <(git cat-file commit HEAD); then
          refuse 'on pull_request_target the checkout lacks the pull request; use the event pull_request'
        fi

        results=$(mktemp -d "$RUNNER_TEMP/asaman-verify.XXXXXX")
        echo "json=$results/asaman.json" >> "$GITHUB_OUTPUT"

        arguments=(--format markdown --json "$results/asaman.json")
        if [ "$QUICK" != false ]; then
          arguments+=(--quick)
        fi
        if [ "$REPOSITORY" = true ]; then
          arguments+=(--repository)
        fi
        if [ -n "$SINCE" ]; then
          base=$(bash "$GITHUB_ACTION_PATH/tools/action-since.sh")
          if [ "$SINCE" = "$PULL_BASE" ] && git merge-base --is-ancestor HEAD "$base"; then
            refuse 'the checkout is the base of the pull request, so nothing would be verified; check out the pull request'
          fi
          arguments+=("--since=$base")
        fi
        while IFS= read -r argument; do
          if [ -n "$argument" ]; then
            arguments+=("$argument")
          fi
        done <<< "$ARGUMENTS"$'\n--\n'"$TARGETS"

        status=0
        "$RUNNER_TEMP/asaman/bin/asaman" verify "${arguments[@]}" | tee "$results/summary.md" || status=$?
        if [ ! -s "$results/summary.md" ]; then
          echo "asaman stopped with exit code $status. See the log of this job." > "$results/summary.md"
        fi
        cat "$results/summary.md" >> "$GITHUB_STEP_SUMMARY"
        exit "$status"
