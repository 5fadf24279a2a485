- id: asaman-verify
  name: wheels are traced to their source
  language: script
  entry: asaman verify --quick
  pass_filenames: false
  files: |
    (?x)(^|/)(
      (uv|poetry|pdm|Pipfile|[^/]+\.py)\.lock | (pylock[^/]*|asaman(-accepted)?|pyproject|uv|poetry|pdm)\.toml |
      Pipfile | \.python-version | [^/]*(requirements|constraints).*\.txt
    )$
- id: asaman-sync
  name: environment has your own wheels
  language: script
  entry: asaman sync --locked
  pass_filenames: false
  always_run: true
  verbose: true  # shows the warning on a machine that the wheels do not fit, where the hook passes
  stages: [post-checkout, post-merge, post-rewrite]
