# Completes a merge request with `asaman sync`, and proves the wheels. docs/guides/ci.md shows how to include this file.
spec:
  inputs:
    repository:
      description: The URL from which git fetches asaman's repository
    commit:
      description: The full hash of the commit of asaman that has this file
      regex: ^[0-9a-f]{40}$
    directory:
      description: The directory of the project
      default: .
    wheel:
      description: The URL of an asaman wheel to install instead of this commit's own. Must end with "#sha256=HASH"
      default: ""
    test:
      description: A shell command to run after the proved wheels are installed
      default: ""
    fail-on:
      description: The lowest severity of a vulnerability that fails a scheduled pipeline
      default: high
    image:
      description: An image with git, bash and Python 3.11 or later
      default: python:3.15
    stage:
      default: test
---
.asaman:
  image: $[[ inputs.image ]]
  stage: $[[ inputs.stage ]]
  needs: []
  # A cache or a reused checkout could have files that a build has written.
  inherit: {default: [tags]}
  variables:
    GIT_STRATEGY: clone
    GIT_DEPTH: "0"
    ASAMAN_CI_DIRECTORY: $[[ inputs.directory ]]
    ASAMAN_CI_WHEEL: $[[ inputs.wheel ]]
    ASAMAN_CI_TEST: $[[ inputs.test ]]
    ASAMAN_CI_FAIL_ON: $[[ inputs.fail-on ]]
    ASAMAN_CI_BRANCH: $CI_MERGE_REQUEST_SOURCE_BRANCH_NAME
    ASAMAN_CI_REMOTE: $CI_PROJECT_URL.git
  before_script:
    # The job's variables may point into the merge request's checkout. asaman-ci ignores such paths, and so must the commands
    # that fetch it. Later lines run git through asaman-ci.
    - |
      export ASAMAN_CI_JOB_PATH="$PATH"
      IFS=: read -ra directories <<< "$PATH"
      PATH=
      for directory in "${directories[@]}"; do
        [[ $directory != /* || $directory/ == "$PWD"/* ]] || PATH=${PATH:+$PATH:}$directory
      done
      PATH=${PATH:-/usr/bin:/bin}
    - |
      RUNNER_TEMP=$(
        set -e
        for name in HOME TMPDIR "${!XDG_@}" "${!GIT_@}" "${!SSH_@}"; do
          [[ ${!name-}/ == *"$PWD"[/\']* && $name != GIT_SSL_* ]] || continue
          case $name in GIT_CONFIG_VALUE_*) export "${name/VALUE/KEY}=asaman.ignored" ;; *) unset "$name" ;; esac
        done
        cd /
        cd "$(mktemp -d)"
        git init -q source
        git -C source fetch -q --depth=1 "$[[ inputs.repository ]]" "$[[ inputs.commit ]]"
        git -C source checkout -q "$[[ inputs.commit ]]"
        pwd
      )
    - export RUNNER_TEMP PATH="$RUNNER_TEMP/source/src/ci:$PATH"

.asaman-own-merge-request:
  extends: .asaman
  interruptible: true
  rules:
    - if: $CI_MERGE_REQUEST_EVENT_TYPE == "merge_train" || $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_MERGE_REQUEST_PROJECT_ID
      when: never
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"

.asaman-every-pipeline:
  extends: .asaman
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      # On the default branch, a newer commit must not cancel the proof, because it trusts the commit before it.
      interruptible: true
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      variables: {ASAMAN_CI_BEFORE: $CI_COMMIT_BEFORE_SHA}

# This job downloads or compiles asaman for the others. It runs no code of any package, so they can trust its artifact.
asaman-package:
  extends: .asaman-every-pipeline
  script:
    # A committed link would keep the runner from unpacking the artifact, so later jobs would read the repository's files instead.
    - |
      if [ -e asaman-wheel ] || [ -L asaman-wheel ]; then
        printf '%s\n' 'error: these jobs need the path asaman-wheel' 'hint: remove that file from the repository' >&2
        exit 2
      fi
    - asaman-ci package asaman-wheel
  artifacts:
    paths: [asaman-wheel]
    expire_in: 1 day

# A merged results pipeline runs on a merge commit, so these two jobs first go to the tip of the merge request.
asaman-complete:
  extends: .asaman-own-merge-request
  needs: [{job: asaman-package, artifacts: true}]
  script:
    - mv asaman-wheel "$RUNNER_TEMP"
    - export ASAMAN_CI_WHEEL_PIN="$(cat "$RUNNER_TEMP/asaman-wheel/pin.txt")"
    - asaman-ci git checkout -q "${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-HEAD}"
    - asaman-ci complete asaman-synced
  artifacts:
    paths: [asaman-synced]
    expire_in: 1 day

asaman-commit:
  extends: .asaman-own-merge-request
  # jobs/gitlab.py says why this job must not take the artifact from the runner.
  needs: [{job: asaman-complete, artifacts: false}]
  # Only this job gets the variables whose scope is this environment.
  environment: {name: asaman-commit, action: prepare}
  script:
    - asaman-ci git checkout -q "${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-HEAD}"
    - asaman-ci commit-on-gitlab

asaman-prove:
  extends: .asaman-every-pipeline
  needs: [{job: asaman-package, artifacts: true}, {job: asaman-commit, artifacts: false, optional: true}]
  script:
    - mv asaman-wheel "$RUNNER_TEMP"
    - export ASAMAN_CI_WHEEL_PIN="$(cat "$RUNNER_TEMP/asaman-wheel/pin.txt")"
    # Compare with the target project's default branch, as nobody may have proved another one.
    # In a fork's pipeline, `origin` is the fork.
    - |
      if [ "$CI_PIPELINE_SOURCE" = merge_request_event ]; then
        asaman-ci git -c credential.helper='!printf "username=gitlab-ci-token\npassword=%s\n" "$CI_JOB_TOKEN" #' \
          fetch -q --no-tags "$CI_MERGE_REQUEST_PROJECT_URL.git" HEAD
        export ASAMAN_CI_BASE="$(asaman-ci git rev-parse FETCH_HEAD)"
      fi
    - asaman-ci prove
    - test "$CI_PIPELINE_SOURCE" != schedule || asaman-ci scan
    - test -z "$ASAMAN_CI_TEST" || asaman-ci test
