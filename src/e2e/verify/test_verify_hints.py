"""Tests that `asaman verify wheels` suggests `asaman sync`, not `asaman lock`, if the project uses `asaman sync`."""

from harness import packages

BACKEND_NEEDING_NETWORK = "raise SystemExit('ERROR: could not get https://example.invalid/a.zip; is the internet available?')\n"
NON_HERMETIC_SETTINGS = '[sync."requirements.txt"]\nhermetic = false\n'


def test_failed_rebuild_in_synced_project_suggests_sync_command_not_lock_command(project):
    source_files = {
        "pyproject.toml": packages.IN_TREE_BACKEND,
        "backend.py": BACKEND_NEEDING_NETWORK,
        "tool.py": "pass\n",
        "PKG-INFO": packages.format_metadata("tool", "1.0"),
    }
    project.at("files").write(packages.make_sdist("tool", "1.0", source_files) | packages.make_wheel("tool", "1.0", {"tool.py": "pass\n"}))
    project.write({"requirements.txt": "--no-index\n-f files\ntool==1.0\n", "asaman.toml": NON_HERMETIC_SETTINGS})
    project.run("asaman sync --no-install --no-hash --only-binary tool")
    markdown = project.run("asaman verify wheels --format markdown --json report.json 2> report.txt", code=1)
    for report in (markdown, project.read("report.json"), project.read("report.txt")):
        assert "asaman sync --hermetic --upgrade" in report
        assert "asaman lock" not in report
