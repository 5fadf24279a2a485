# Refuses a commit while verified-requirements.txt does not fit requirements.txt.
repos:
  - repo: local
    hooks:
      - id: asaman-generate
        name: verified requirements are up to date
        language: python
        additional_dependencies: ["asaman @ WHEEL_URL#sha256=HASH"]
        entry: asaman-generate --check
        files: (^|/)(verified-)?requirements[^/]*\.txt$
        verbose: true  # without wheels the hashes are not checked, and this shows the line that says so
