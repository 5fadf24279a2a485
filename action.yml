name: asaman
description: Verifies that Python wheels match their source, or builds reproducible ones
inputs:
  mode:
    description: Either "verify" or "build"
    default: build
  targets:
    description: The lock or requirements files to verify, one a line; by default the project's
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
    description: The requirements file to build, pinned and with hashes
    default: requirements.txt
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
    description: With "true" the verified file beside the requirements must list the hashes of these very wheels
    default: "false"
  arguments:
    description: More arguments for asaman, one a line
    default: ""
  version:
    description: A version of asaman to install with pip, instead of this action's own checkout
    default: ""
outputs:
  wheels:
    description: The folder of wheels, as an absolute path
    value: ${{ steps.build.outputs.wheels }}
  json:
    description: The file with the outcome as JSON
    value: ${{ steps.build.outputs.json || steps.verify.outputs.json }}
runs:
  using: composite
  steps:
    - name: Install asaman
      shell: bash
      env:
        MODE: ${{ inputs.mode }}
        VERSION: ${{ inputs.version }}
      run: |
        if [ "$MODE" != verify ] && [ "$MODE" != build ]; then
          echo 'error: the input "mode" must be verify or build' >&2
          exit 2
        fi
        rm -rf "$RUNNER_TEMP/asaman"
        . "$GITHUB_ACTION_PATH/tools/java.sh"
        # A build job may offer asaman's wheel to pip, and then needs no JDK.
        wheel_is_offered() {
          [ -n "${PIP_FIND_LINKS-}" ] \
            && python3 -I -m pip download --no-index --no-deps -d "$RUNNER_TEMP/asaman" "asaman>=1" > /dev/null 2>&1
        }
        if [ "$MODE" = build ] && { wheel_is_offered || ! find_build_tools; }; then
          VERSION=${VERSION:->=1}
        fi
        if [ -n "$VERSION" ]; then
          python3 -I -m venv "$RUNNER_TEMP/asaman"
          "$RUNNER_TEMP/asaman/bin/python" -I -m pip install --quiet --disable-pip-version-check "asaman$VERSION"
        else
          mkdir -p "$RUNNER_TEMP/asaman/bin"
          ln -s "$GITHUB_ACTION_PATH/asaman" "$GITHUB_ACTION_PATH/asaman-generate" "$RUNNER_TEMP/asaman/bin"
          "$RUNNER_TEMP/asaman/bin/asaman" --version  # the first start builds the program
        fi

    - name: Build wheels
      if: inputs.mode == 'build'
      id: build
      shell: bash
      env:
        REQUIREMENTS: ${{ inputs.requirements }}
        OUTPUT: ${{ inputs.output }}
        STRESS: ${{ inputs.stress }}
        VERIFY: ${{ inputs.verify }}
        CHECK: ${{ inputs.check }}
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        bin=$RUNNER_TEMP/asaman/bin
        json=$RUNNER_TEMP/asaman.json
        {
          echo "wheels=$(realpath -m -- "$OUTPUT" | tr -d '\n')"
          echo "json=$json"
        } >> "$GITHUB_OUTPUT"

        arguments=(-r "$REQUIREMENTS" -o "$OUTPUT" --json "$json")
        if [ "$STRESS" = true ] || [ "$VERIFY" = true ]; then
          arguments+=(--check)
        fi
        while IFS= read -r argument; do
          if [ -n "$argument" ]; then
            arguments+=("$argument")
          fi
        done <<< "$ARGUMENTS"

        status=0
        "$bin/asaman" "${arguments[@]}" | tee "$RUNNER_TEMP/asaman.txt" || status=$?
        # The table is also shown in the job's page; indented, it is text and nothing else.
        {
          printf '### asaman\n\n'
          sed 's/^/    /' "$RUNNER_TEMP/asaman.txt"
        } >> "$GITHUB_STEP_SUMMARY"
        if [ "$status" = 0 ] && [ "$CHECK" = true ]; then
          "$bin/asaman-generate" --check -w "$OUTPUT" "$REQUIREMENTS"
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
        SINCE: ${{ inputs.since }}
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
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
          depth=()
          if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
            depth=(--depth=1)
          fi
          if git rev-parse --verify --quiet --end-of-options "$SINCE^{commit}" > /dev/null; then
            arguments+=("--since=$SINCE")
          elif GIT_TERMINAL_PROMPT=0 git fetch --quiet --no-tags "${depth[@]}" -- origin "${SINCE#origin/}"; then
            arguments+=("--since=$(git rev-parse FETCH_HEAD)")
          else
            echo 'error: the revision in "since" cannot be fetched; check out with fetch-depth: 0' >&2
            exit 2
          fi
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
