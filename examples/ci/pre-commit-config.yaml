# Refuses a commit while verified-requirements.txt does not fit requirements.txt.
repos:
  - repo: local
    hooks:
      - id: asaman-generate
        name: verified requirements are up to date
        language: python
        # pre-commit checks a hash only in a URL. For UV_URL, copy from your index the link to uv 0.14.1 for x86-64 Linux.
        additional_dependencies:
          - "asaman @ WHEEL_URL#sha256=HASH"
          - "uv @ UV_URL#sha256=95742d9e737d89a0e196341fa93908a31714da6a1f1473dfac493e2ff2860c32"
          - --no-deps
        entry: asaman-generate --check
        files: (^|/)(verified-)?requirements[^/]*\.txt$
        verbose: true  # without wheels the hashes are not checked, and this shows the line that says so
