"""Tests a whole workflow: pip-compile pins the requirements, asaman builds the wheels, and pip installs them."""

import pytest


@pytest.mark.heavy
def test_pip_compile_output_can_be_built_from_source_and_installed(project, asaman):
    project.run('uv venv --python python3 tools; uv pip install --python tools/bin/python pip-tools; cp "$CHECKOUT/examples/bootstrap.in" .')
    project.run("tools/bin/pip-compile -q --generate-hashes --allow-unsafe bootstrap.in -o bootstrap.txt")
    asaman("-r bootstrap.txt")
    project.run("asaman-generate bootstrap.txt; asaman-generate -o again.txt bootstrap.txt")
    assert project.read("again.txt").replace("again.txt", "verified-bootstrap.txt") == project.read("verified-bootstrap.txt")

    project.run("python3 -m venv new")
    project.run("new/bin/pip --python new install --no-index --find-links ./wheels --require-hashes --only-binary :all: -r verified-bootstrap.txt")
    project.run("new/bin/pip-compile --version; new/bin/python -m build --version; new/bin/pip --python new check")

    # If a wheel is missing, asaman-generate reports which one and writes no output file.
    project.run("rm wheels/build-*.whl verified-bootstrap.txt")
    project.run("asaman-generate bootstrap.txt", "wheel of build", code=1)
    assert not (project / "verified-bootstrap.txt").exists()
