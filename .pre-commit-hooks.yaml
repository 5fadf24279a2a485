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
