"""A project that a release synced with build rules 3 and automatic build tags keeps its bytes.

`fast` has C, and a wheel each for Python 3.14t and 3.11. `plain` is pure, and 3.14t built it for both.
"""

import json
import re

import pytest
from released.releases import ASSERT_CLEAN_TREE, SAMPLES, index_of

pytestmark = [pytest.mark.x86_64, pytest.mark.conda]
KEPT = "3 wheels for Python 3.14t, 3.11: 3 kept"
PROOF = "3 of 3 wheels match"


@pytest.fixture(autouse=True, params=sorted(SAMPLES.glob("*/tagged")), ids=lambda folder: folder.parent.name)
def sample(project, request):
    """The project has the sample's files, committed, with the address of this run's index."""
    with index_of(request.param / "index") as index:
        project.run(f"cp -r '{request.param}'/project/. .; sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml uv.lock wheels/*.json")
        project.commit()
        yield request.param


def test_its_wheels_are_kept_and_proved(project, asaman):
    asaman("sync --no-install", KEPT)
    asaman("verify wheels", PROOF)
    project.run(ASSERT_CLEAN_TREE)


def test_its_sbom_has_the_same_components(project, asaman, sample):
    asaman("sbom -o sbom.cdx.json")
    old, new = (json.loads(re.sub(r"127\.0\.0\.1(:|%3A)\d+", "INDEX", (folder / "sbom.cdx.json").read_text())) for folder in (sample, project))
    assert (new["components"], new["dependencies"]) == (old["components"], old["dependencies"])


@pytest.mark.heavy
def test_sorted_settings_give_the_same_files(project, asaman):
    settings = re.sub(r'(?<== )\[".*"\]', lambda array: json.dumps(sorted(json.loads(array[0]))), project.read("pyproject.toml"))
    assert '["3.11", "3.14t"]' in settings and '["yaml", "zlib"]' in settings
    project.write({"pyproject.toml": settings}).commit()
    asaman("sync --locked --no-install", KEPT)
    assert "match" not in asaman("verify wheels --since HEAD~")
    asaman("verify wheels", PROOF)
    project.run(f"rm wheels/*.whl; asaman sync --no-install; asaman lock; asaman-generate; {ASSERT_CLEAN_TREE}")
