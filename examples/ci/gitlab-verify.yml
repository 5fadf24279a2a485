# Compares the wheels that a merge request adds with their source. It needs no privileges.
verify:
  image: python:3.15  # use your project's version
  inherit: {variables: false}  # paths in them may lead to files of the merge request
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  before_script:
    - unset PYTHONPATH PIP_CONSTRAINT  # they may name files of the merge request
    - python3 -I -m venv ~/asaman
    - echo "uv==0.14.1 --hash=sha256:95742d9e737d89a0e196341fa93908a31714da6a1f1473dfac493e2ff2860c32" > ~/asaman/pins.txt
    - ~/asaman/bin/python -I -m pip install --no-cache-dir --require-hashes -r ~/asaman/pins.txt "asaman @ WHEEL_URL#sha256=HASH"
    - export PATH="$PATH:$HOME/asaman/bin"
  script:
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA-}}
    - test -z "$base" || git cat-file -e "$base" || git fetch --depth=1 origin "$base"
    - export ASAMAN_GIT_TOKENS="$CI_SERVER_FQDN=gitlab-ci-token:$CI_JOB_TOKEN ${ASAMAN_GIT_TOKENS-}"
    # Add --repository to also compare each release with its repository.
    - asaman verify --quick ${base:+--since "$base"} --json asaman.json
  artifacts:
    when: always
    expire_in: 1 day
    paths:
      - asaman.json
