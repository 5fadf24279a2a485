"""./package gives the same bytes in another place."""

import pytest
from harness.checkouts import copy_checkout
from harness.packages import file_hashes
from installation.installations import PYTHON

pytestmark = [pytest.mark.slow, pytest.mark.heavy]


def test_the_packages_are_the_same_with_another_folder_umask_time_zone_and_a_python_without_pip(project, shared):
    project.run(f"uv venv -q --python {PYTHON} bare")
    copy = copy_checkout(project.at("another pläce"), built=True)
    copy.at(TZ="Asia/Kathmandu", PATH=f"{project}/bare/bin:{project.env['PATH']}").run("umask 077; ./package")
    for pattern in ("*.tar.gz", "*.whl"):
        assert file_hashes(copy / "dist", pattern) == file_hashes(shared.dist(), pattern)
