"""Tests that CI configurations which call the action, the reusable workflow or the GitLab template of an earlier version stay valid."""

import json

from harness import CHECKOUT
from released.releases import EARLIER_VERSIONS_DIR, read_ci_parameters


def test_ci_files_keep_parameters_of_earlier_asaman_versions_and_require_no_others(shared):
    files = sorted(EARLIER_VERSIONS_DIR.glob("*/ci.json"))
    assert files, "no release stored ci.json"
    new = read_ci_parameters(shared, CHECKOUT)
    for file in files:
        old = json.loads(file.read_text())
        assert old.keys() <= new.keys(), file.parent.name
        assert not [name for name, is_required in new.items() if is_required and not old.get(name)], file.parent.name
