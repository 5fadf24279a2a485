"""The update of one bundled library, as docs/patch.md describes it."""

import json

import pytest
from harness.packages import sha256

pytestmark = [pytest.mark.x86_64, pytest.mark.slow, pytest.mark.conda, pytest.mark.heavy]
SYNC = "sync --no-install"


def bundled_openssl(project, asaman):
    asaman("sbom -o ../sbom.json")
    components = json.loads(project.read("../sbom.json"))["components"]
    (library,) = (component for component in components if component["name"] == "openssl")
    assert f":openssl:openssl:{library['version']}:" in library["cpe"]
    return library["version"]


def test_only_the_wheel_that_bundles_a_library_is_rebuilt(project, asaman, shared):
    project.env["XDG_CACHE_HOME"] = shared.conda_cache
    project.write({"requirements.txt": "markupsafe==3.0.2\npsycopg2==2.9.10\n"})
    asaman(f"{SYNC} --no-hash --python 3.13 --exclude-newer 2026-06-01")
    project.commit()
    old, kept = bundled_openssl(project, asaman), sha256(project.one("wheels/markupsafe*.whl"))

    asaman(f"{SYNC} --upgrade zlib", "no wheel bundles it", "2 kept")
    asaman(f"{SYNC} --upgrade openssl --dry-run", f"openssl {old} -> ", "would build\n + psycopg2==2.9.10\nwould write")
    assert not project.run("git status --porcelain").strip()

    assert "build tools" not in asaman(f"{SYNC} --upgrade openssl", "openssl cannot move to", "1 kept")
    assert sha256(project.one("wheels/markupsafe*.whl")) == kept and bundled_openssl(project, asaman) != old
    asaman("verify wheels --since HEAD", "1 of 1 wheel")
