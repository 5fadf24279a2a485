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
