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
    - echo "uv==0.14.1 --hash=sha256:95742d9e737d89a0e196341fa93908a31714da6a1f1473dfac493e2ff2860c32" > ~/asaman/pins.txt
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
