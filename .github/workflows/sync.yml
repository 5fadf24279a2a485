# A reusable workflow for projects that use `asaman sync`. It completes pull requests, and proves their wheels.
# docs/guides/ci.md shows how to call it. The steps are in src/ci/jobs.
#
# `complete` and `prove` run the code of packages, so they get no write access, and use no secret but `netrc`.
# `$/` is this file's own repository and commit. The runner rejects a bare `$/`, so the action is in a directory.
name: asaman sync
on:
  workflow_call:
    inputs:
      directory:
        description: The directory of the project
        type: string
        default: .
      test:
        description: A shell command to run after the proved wheels are installed
        type: string
        default: ""
      wheel:
        description: The URL of an asaman wheel to install instead of this commit's own. Must end with "#sha256=HASH"
        type: string
        default: ""
      app-client-id:
        description: The client ID of a GitHub App that pushes to pull requests
        type: string
        default: ""
      wheelhouse:
        description: The URL of the package index that holds the wheels. If empty, the wheels are committed
        type: string
        default: ""
      upload-url:
        description: The URL for uploads to the wheelhouse. Defaults to its URL without the final "simple/"
        type: string
        default: ""
      fail-on:
        description: The lowest severity of a vulnerability that fails the nightly run
        type: string
        default: high
    secrets:
      app-private-key:
        description: The private key of the GitHub App
      netrc:
        description: The logins for private packages, as the text of a netrc file
      wheelhouse-login:
        description: USER:PASSWORD for reading the wheelhouse
      upload-login:
        description: USER:PASSWORD for uploading to the wheelhouse
    outputs:
      commit:
        description: The commit that passed the proof
        value: ${{ jobs.prove.outputs.sha }}

# A new commit in a pull request cancels the older run, also if that run pushed it. No other run is cancelled.
# A group that the caller also uses would deadlock, which the prefix prevents.
concurrency:
  group: asaman-sync:${{ github.workflow }}:${{ inputs.directory }}:${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

permissions: {}
# `permissions` does not cover the Actions cache, where a package's code could leave files for other workflows.
cache-mode: none

env:
  ASAMAN_CI_DIRECTORY: ${{ inputs.directory }}
  ASAMAN_CI_WHEEL: ${{ inputs.wheel }}
  ASAMAN_CI_WHEELHOUSE: ${{ inputs.wheelhouse }}
  ASAMAN_CI_FORK: ${{ github.event.pull_request.head.repo.id != github.event.pull_request.base.repo.id }}
  ASAMAN_CI_BRANCH: ${{ github.event.pull_request.head.repo.full_name == github.repository && github.head_ref || '' }}
  ASAMAN_CI_BASE: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
  ASAMAN_CI_TARGET_BRANCH: ${{ github.event.pull_request.base.ref }}
  ASAMAN_CI_DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}

jobs:
  fetch:
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    outputs:
      artifact: ${{ steps.fetch.outputs.artifact }}
      uploaded: ${{ steps.fetch.outputs.uploaded }}
      wheel-pin: ${{ steps.package.outputs.wheel-pin }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          ref: ${{ github.event.pull_request.head.sha }}
          fetch-depth: ${{ inputs.wheelhouse && '0' || '1' }}
          persist-credentials: false
      - uses: $/src/ci
      - name: Download or compile asaman
        id: package
        run: asaman-ci package "$RUNNER_TEMP/asaman-wheel"
      - id: fetch
        run: asaman-ci fetch "$RUNNER_TEMP/asaman-fetched"
        env:
          ASAMAN_CI_WHEEL_PIN: ${{ steps.package.outputs.wheel-pin }}
          ASAMAN_CI_PUSHED: ${{ github.event.after }}
          ASAMAN_CI_WHEELHOUSE_LOGIN: ${{ secrets.wheelhouse-login }}
          ASAMAN_CI_NETRC: ${{ secrets.netrc }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
        with:
          name: ${{ steps.fetch.outputs.artifact }}-wheel
          overwrite: true
          path: ${{ runner.temp }}/asaman-wheel
          compression-level: 0
          retention-days: 1
      - if: inputs.wheelhouse
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
        with:
          name: ${{ steps.fetch.outputs.artifact }}-fetched
          overwrite: true
          path: ${{ runner.temp }}/asaman-fetched
          if-no-files-found: ignore
          retention-days: 1

  complete:
    needs: fetch
    if: inputs.wheelhouse || github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      # Without user namespaces, asaman builds in a slower sandbox.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          ref: ${{ github.event.pull_request.head.sha }}
          fetch-depth: 0
          lfs: true
          persist-credentials: false
      - if: inputs.wheelhouse
        uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with:
          # Unlike a name, a pattern may match nothing, as it does while the wheelhouse is empty.
          pattern: ${{ needs.fetch.outputs.artifact }}-fetched
          merge-multiple: true
          path: ${{ runner.temp }}/asaman-fetched
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with:
          name: ${{ needs.fetch.outputs.artifact }}-wheel
          path: ${{ runner.temp }}/asaman-wheel
      - uses: $/src/ci
      - run: asaman-ci complete "$RUNNER_TEMP/asaman-synced"
        env:
          ASAMAN_CI_WHEEL_PIN: ${{ needs.fetch.outputs.wheel-pin }}
          ASAMAN_CI_NETRC: ${{ secrets.netrc }}
          ASAMAN_CI_READ_TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
        with:
          name: ${{ needs.fetch.outputs.artifact }}-synced
          overwrite: true
          path: ${{ runner.temp }}/asaman-synced
          retention-days: 1

  commit:
    needs: [fetch, complete]
    if: github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    outputs:
      sha: ${{ steps.commit.outputs.sha }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          ref: ${{ github.event.pull_request.head.sha }}
          fetch-depth: 0
          lfs: true
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with:
          name: ${{ needs.fetch.outputs.artifact }}-synced
          path: ${{ runner.temp }}/asaman-synced
      - id: app
        if: inputs.app-client-id
        uses: actions/create-github-app-token@acaece7d8da19e4b5d04e168913c70a76932682e  # v3.5.0
        with:
          client-id: ${{ inputs.app-client-id }}
          private-key: ${{ secrets.app-private-key }}
          permission-contents: write
      - uses: $/src/ci
      - id: commit
        run: asaman-ci commit "$RUNNER_TEMP/asaman-synced"
        env:
          ASAMAN_CI_REMOTE: ${{ github.server_url }}/${{ github.repository }}.git
          ASAMAN_CI_GITHUB_API: ${{ github.api_url }}/repos/${{ github.repository }}
          ASAMAN_CI_PUSH_TOKEN: ${{ steps.app.outputs.token || github.token }}

  prove:
    needs: [fetch, complete, commit]
    # GitHub counts a skipped job as a passed check, so this job also runs after a failure.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    outputs:
      sha: ${{ needs.commit.outputs.sha || github.event.pull_request.head.sha || github.sha }}
    steps:
      - name: Fail if an earlier job failed
        if: needs.fetch.result != 'success' || needs.complete.result == 'failure' || needs.commit.result == 'failure'
        run: exit 1
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          ref: ${{ needs.commit.outputs.sha || github.event.pull_request.head.sha }}
          fetch-depth: 0
          lfs: true
          persist-credentials: false
      - if: inputs.wheelhouse
        uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with:
          name: ${{ needs.fetch.outputs.artifact }}-synced
          path: ${{ runner.temp }}/asaman-synced
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with:
          name: ${{ needs.fetch.outputs.artifact }}-wheel
          path: ${{ runner.temp }}/asaman-wheel
      - uses: $/src/ci
      - run: asaman-ci prove "$RUNNER_TEMP/asaman-synced"
        env:
          ASAMAN_CI_WHEEL_PIN: ${{ needs.fetch.outputs.wheel-pin }}
          # On another branch, the commit before a push may never have been proved.
          ASAMAN_CI_BEFORE: ${{ github.ref_name == github.event.repository.default_branch && github.event.before || '' }}
          ASAMAN_CI_UPLOADED: ${{ needs.fetch.outputs.uploaded }}
          ASAMAN_CI_NETRC: ${{ secrets.netrc }}
          ASAMAN_CI_READ_TOKEN: ${{ github.token }}
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: asaman-ci scan
        env:
          ASAMAN_CI_FAIL_ON: ${{ inputs.fail-on }}
          ASAMAN_CI_NETRC: ${{ secrets.netrc }}
      - if: inputs.test
        run: asaman-ci test
        env:
          ASAMAN_CI_TEST: ${{ inputs.test }}
          ASAMAN_CI_NETRC: ${{ secrets.netrc }}

  upload:
    needs: [fetch, commit, prove]
    if: >-
      !cancelled() && inputs.wheelhouse && needs.prove.result == 'success'
      && github.event.pull_request.head.repo.id == github.event.pull_request.base.repo.id
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          ref: ${{ needs.commit.outputs.sha || github.event.pull_request.head.sha }}
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with:
          name: ${{ needs.fetch.outputs.artifact }}-synced
          path: ${{ runner.temp }}/asaman-synced
      - uses: $/src/ci
      - run: asaman-ci upload "$RUNNER_TEMP/asaman-synced"
        env:
          ASAMAN_CI_UPLOAD_URL: ${{ inputs.upload-url }}
          ASAMAN_CI_WHEELHOUSE_LOGIN: ${{ secrets.wheelhouse-login }}
          ASAMAN_CI_UPLOAD_LOGIN: ${{ secrets.upload-login }}
