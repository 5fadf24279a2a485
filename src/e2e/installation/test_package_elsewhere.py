"""Tests that asaman's own sdist and wheels are reproducible when ./package runs in another directory and environment."""

import pytest
from harness.checkouts import copy_checkout
from harness.packages import file_hashes
from installation.installations import PYTHON

pytestmark = [pytest.mark.slow, pytest.mark.heavy]


def test_asaman_distributions_are_identical_when_built_in_different_environment(project, shared):
    project.run(f"uv venv -q --python {PYTHON} bare")
    checkout_copy = copy_checkout(project.at("another pläce"), built=True)
    checkout_copy.at(TZ="Asia/Kathmandu", PATH=f"{project}/bare/bin:{project.env['PATH']}").run("umask 077; ./package")
    for pattern in ("*.tar.gz", "*.whl"):
        assert file_hashes(checkout_copy / "dist", pattern) == file_hashes(shared.build_asaman_distributions(), pattern)
