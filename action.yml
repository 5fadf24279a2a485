name: asaman
description: Reviews updates of Python packages, verifies that wheels match their source, or builds reproducible ones
inputs:
  mode:
    description: What to run, "review", "sync", "verify" or "build". "install" only installs asaman into $RUNNER_TEMP/asaman/bin
    default: build
  targets:
    description: The lock files, requirements files or wheel directories to check, one per line. Defaults to the project's lock
    default: ""
  quick:
    description: Verify without building. Set to "false" to rebuild the wheels, which requires a sandbox
    default: "true"
  repository:
    description: Set to "true" to also verify each release against its Git repository
    default: "false"
  since:
    description: >-
      Only check files added since this commit, branch or tag. If empty, verify mode checks everything, and review mode compares
      with the base of the merge group, the commit before a push to the default branch, or else the default branch.
      On GitHub's merge commit, the base of the pull request means that commit's first parent
    default: ${{ github.event.pull_request.base.sha }}
  requirements:
    description: The lock or requirements file to sync or build. Defaults to the project's. Build mode prefers requirements.txt
    default: ""
  output:
    description: The output directory for the wheels
    default: wheels
  stress:
    description: In build mode, set to "true" to rebuild every wheel twice under different conditions, and fail if it changes
    default: "false"
  check:
    description: Set to "true" to fail unless verified-*.txt lists the hashes of the built wheels. Sync mode passes --locked
    default: "false"
  arguments:
    description: Additional arguments for asaman, one per line
    default: ""
  version:
    description: The asaman version to install, from PIP_FIND_LINKS or else this action's own, and never from an index
    default: ""
  wheel:
    description: The URL of an asaman wheel to install instead of this action's own. Must end with "#sha256=HASH"
    default: ""
  cache:
    description: Whether to cache a compiled asaman. "auto" does so in review and verify mode, except for forks and tags
    default: auto
  token:
    description: A token for this GitHub host, with which review and verify mode fetch repositories. Defaults to the job's token
    default: ""
outputs:
  wheels:
    description: The absolute path of the wheel directory
    value: ${{ steps.build.outputs.wheels }}
  json:
    description: The path of the JSON report. Not set in sync mode
    value: ${{ steps.build.outputs.json || steps.verify.outputs.json }}
# The steps are in src/ci/jobs/action.py. They name their shell by its path, because the runner looks for `bash` on the job's
# PATH, and Bash runs the file in BASH_ENV. Both may point into a pull request's checkout.
runs:
  using: composite
  steps:
    - name: Refuse to run on Windows
      if: runner.os == 'Windows'
      shell: bash
      run: |
        echo 'error: this action does not run on Windows; use a Linux runner, or install a wheel of asaman with pip' >&2
        exit 2

    - name: Install asaman
      id: install
      shell: /bin/sh -e {0}
      env:
        ASAMAN_CI_MODE: ${{ inputs.mode }}
        ASAMAN_CI_VERSION: ${{ inputs.version }}
        ASAMAN_CI_WHEEL: ${{ inputs.wheel }}
        ASAMAN_CI_CACHE: ${{ inputs.cache }}
        ASAMAN_CI_FORK: ${{ github.event.pull_request.head.repo.id != github.event.pull_request.base.repo.id }}
      run: |
        "$GITHUB_ACTION_PATH/src/ci/asaman-ci" action-install

    - name: Restore the built asaman
      if: steps.install.outputs.key
      id: restore
      uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9  # v6.1.0
      with:
        path: ${{ steps.install.outputs.path }}
        key: ${{ steps.install.outputs.key }}

    - name: Start asaman, which builds it if needed
      shell: /bin/sh -e {0}
      run: |
        "$GITHUB_ACTION_PATH/src/ci/asaman-ci" action-start

    # Saved now and not at the end of the job, when the code of packages may have run.
    - name: Save the built asaman
      if: steps.install.outputs.key && steps.restore.outputs.cache-hit != 'true'
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9  # v6.1.0
      with:
        path: ${{ steps.install.outputs.path }}
        key: ${{ steps.install.outputs.key }}

    - name: Build wheels
      if: inputs.mode == 'sync' || inputs.mode == 'build'
      id: build
      shell: /bin/sh -e {0}
      env:
        ASAMAN_CI_MODE: ${{ inputs.mode }}
        ASAMAN_CI_REQUIREMENTS: ${{ inputs.requirements }}
        ASAMAN_CI_OUTPUT: ${{ inputs.output }}
        ASAMAN_CI_STRESS: ${{ inputs.stress }}
        ASAMAN_CI_CHECK: ${{ inputs.check }}
        ASAMAN_CI_QUICK: ${{ inputs.quick }}
        ASAMAN_CI_REPOSITORY: ${{ inputs.repository }}
        ASAMAN_CI_ARGUMENTS: ${{ inputs.arguments }}
      run: |
        "$GITHUB_ACTION_PATH/src/ci/asaman-ci" action-build

    - name: Review updates or verify wheels
      if: inputs.mode == 'review' || inputs.mode == 'verify'
      id: verify
      shell: /bin/sh -e {0}
      env:
        ASAMAN_CI_MODE: ${{ inputs.mode }}
        ASAMAN_CI_TARGETS: ${{ inputs.targets }}
        ASAMAN_CI_QUICK: ${{ inputs.quick }}
        ASAMAN_CI_REPOSITORY: ${{ inputs.repository }}
        ASAMAN_CI_CHECK: ${{ inputs.check }}
        ASAMAN_CI_STRESS: ${{ inputs.stress }}
        ASAMAN_CI_SINCE: ${{ inputs.since }}
        ASAMAN_CI_ARGUMENTS: ${{ inputs.arguments }}
        ASAMAN_CI_ACTION_TOKEN: ${{ inputs.token }}
        ASAMAN_CI_READ_TOKEN: ${{ github.token }}
        ASAMAN_CI_MERGE_GROUP_BASE: ${{ github.event.merge_group.base_sha }}
        ASAMAN_CI_BEFORE: ${{ github.event.before }}
        ASAMAN_CI_DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
        ASAMAN_CI_PULL_BASE: ${{ github.event.pull_request.base.sha }}
        ASAMAN_CI_PULL_HEAD: ${{ github.event.pull_request.head.sha }}
      run: |
        "$GITHUB_ACTION_PATH/src/ci/asaman-ci" action-verify
