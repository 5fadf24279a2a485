- id: asaman-verify
  name: wheels are traced to their source
  language: script
  entry: asaman verify --quick
  pass_filenames: false
  files: |
    (?x)(^|/)(
      (uv|poetry|pdm|Pipfile)\.lock | (pylock[^/]*|asaman|pyproject)\.toml | [^/]*(requirements|constraints).*\.txt
    )$
