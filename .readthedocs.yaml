version: 2
build:
  os: ubuntu-24.04
  tools:
    python: "3.15"
python:
  install:
    - requirements: docs/requirements.txt
sphinx:
  configuration: docs/conf.py
  fail_on_warning: true
