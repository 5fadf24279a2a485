"""Tests that ./package builds identical distributions in a different directory and environment."""

import pytest
from harness.checkouts import copy_checkout
from harness.packages import file_hashes
from installation.installations import PYTHON

pytestmark = [pytest.mark.slow, pytest.mark.heavy]


def test_package_script_is_reproducible_across_path_umask_time_zone_and_python(project, shared):
    project.run(f"uv venv -q --python {PYTHON} bare")
    checkout_copy = copy_checkout(project.at("another pläce"), built=True)
    checkout_copy.at(TZ="Asia/Kathmandu", PATH=f"{project}/bare/bin:{project.env['PATH']}").run("umask 077; ./package")
    for pattern in ("*.tar.gz", "*.whl"):
        assert file_hashes(checkout_copy / "dist", pattern) == file_hashes(shared.release_files(), pattern)
