name: asaman
description: Builds bit-for-bit reproducible Python wheels from source, and checks them
inputs:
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
    description: The version of asaman, as pip takes it
    default: ">=1"
outputs:
  wheels:
    description: The folder of wheels, as an absolute path
    value: ${{ steps.build.outputs.wheels }}
  json:
    description: The file with the outcome as JSON
    value: ${{ steps.build.outputs.json }}
runs:
  using: composite
  steps:
    - name: Install asaman
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
      run: |
        python3 -I -m venv "$RUNNER_TEMP/asaman"
        "$RUNNER_TEMP/asaman/bin/python" -I -m pip install --quiet --disable-pip-version-check "asaman$VERSION"

    - name: Build wheels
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
