"""Tests that CI configurations which call the action, the reusable workflow or the GitLab template of the latest release stay valid."""

import json

from harness import CHECKOUT
from released.releases import LATEST_RELEASE_DIR, read_ci_parameters


def test_ci_files_keep_parameters_of_latest_release_and_require_no_others(shared):
    old, new = json.loads((LATEST_RELEASE_DIR / "ci.json").read_text()), read_ci_parameters(shared, CHECKOUT)
    assert old.keys() <= new.keys()
    assert not [name for name, is_required in new.items() if is_required and not old.get(name)]
