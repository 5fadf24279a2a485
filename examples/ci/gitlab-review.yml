# Reviews the updates that a merge request or a push brings. It needs no privileges.
review:
  image: python:3.15  # use your project's version
  inherit: {variables: false}  # paths in them may lead to files of the merge request
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  before_script:
    - unset PYTHONPATH PIP_CONSTRAINT  # they may name files of the merge request
    - python3 -I -m venv ~/asaman
    - echo "uv==0.13.10 --hash=sha256:7cc9c41b43d583e34c781fd3446405b06e9c5fa2db468ce2a534d353db6429e5" > ~/asaman/pins.txt
    - ~/asaman/bin/python -I -m pip install --no-cache-dir --require-hashes -r ~/asaman/pins.txt "asaman @ WHEEL_URL#sha256=HASH"
    - export PATH="$PATH:$HOME/asaman/bin"
  script:
    # Compare with the target of a merged result or a merge train, the base of a merge request, or the commit before a push.
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-$CI_COMMIT_BEFORE_SHA}}
    - test "$base" != 0000000000000000000000000000000000000000 || base=HEAD
    - git cat-file -e "$base" || git fetch --depth=1 origin "$base"
    - export ASAMAN_GIT_TOKENS="$CI_SERVER_FQDN=gitlab-ci-token:$CI_JOB_TOKEN ${ASAMAN_GIT_TOKENS-}"
    - asaman review --since "$base" --format markdown > asaman-review.md
  artifacts:
    when: always
    expose_as: asaman review
    paths:
      - asaman-review.md
