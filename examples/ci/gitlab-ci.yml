# Builds every wheel of requirements.txt, twice more to prove it, and holds verified-requirements.txt against them.
wheels:
  image: python:3.15
  variables:
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache
  cache:
    key: asaman
    paths:
      - .cache
  before_script:
    - unset PYTHONPATH PIP_CONSTRAINT  # they may name files of the merge request
    - python3 -I -m venv ~/asaman
    - echo "uv==0.14.1 --hash=sha256:95742d9e737d89a0e196341fa93908a31714da6a1f1473dfac493e2ff2860c32" > ~/asaman/pins.txt
    - ~/asaman/bin/python -I -m pip install --no-cache-dir --require-hashes -r ~/asaman/pins.txt "asaman @ WHEEL_URL#sha256=HASH"
    - export PATH="$PATH:$HOME/asaman/bin"
  script:
    - asaman build requirements.txt -o wheels --check --json asaman.json
    - asaman-generate --check -w wheels requirements.txt
  artifacts:
    when: on_success  # a failed job must not hand out its wheels
    expire_in: 1 day
    paths:
      - wheels
      - asaman.json
