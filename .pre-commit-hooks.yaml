- id: asaman-review
  name: updates are reviewed
  language: script
  entry: asaman review
  pass_filenames: false
  verbose: true  # Otherwise pre-commit hides what a passing update changes.
  files: &dependency-files |
    (?x)(^|/)(
      (uv|poetry|pdm|Pipfile|[^/]+\.py)\.lock | (pylock[^/]*|asaman(-accepted)?|pyproject|uv|poetry|pdm)\.toml |
      Pipfile | \.python-version | setup\.(py|cfg) | [^/]*(requirements|constraints).*\.(txt|in|lock|pip)
    )$
- id: asaman-verify
  name: wheels are traced to their source
  language: script
  entry: asaman verify --quick
  pass_filenames: false
  files: *dependency-files
- id: asaman-sync
  name: environment has your own wheels
  language: script
  entry: asaman sync --locked
  pass_filenames: false
  always_run: true
  verbose: true  # The hook passes even if the sync fails, so pre-commit would otherwise hide its warning.
  stages: [post-checkout, post-merge, post-rewrite]
