"""Lets the workflow do a project's first sync. The user commits asaman's settings, because the job `commit` never takes them from a build."""

from pathlib import Path

from runner import JobError, get_input, run_git

from asaman.messages import Hint

LOCK_FILES = ("uv.lock", "poetry.lock", "pdm.lock", "Pipfile.lock", "pylock.toml", "requirements.txt")
# `HermeticBuildRules.NEWEST`. A first sync would add it to the settings.
NEWEST_BUILD_RULES = 5


def suggest_settings(directory: Path) -> Hint:
    """Returns a hint with all the settings that a first sync would otherwise save."""
    uses_pyproject = (directory / "pyproject.toml").is_file() and not (directory / "asaman.toml").is_file()
    file, prefix = ("pyproject.toml", "tool.asaman.") if uses_pyproject else ("asaman.toml", "")
    lock_file = next((name for name in LOCK_FILES if (directory / name).is_file()), "LOCK_FILE")
    lines = [f'[{prefix}sync."{lock_file}"]', 'python = ["3.15"]  # your version', f"build-rules = {NEWEST_BUILD_RULES}", "check-updates = true"]
    if lock_file in ("uv.lock", "poetry.lock", "pdm.lock"):
        lines.append("default-groups = true")
    if get_input("WHEELHOUSE"):
        lines = ["[tool.asaman]"] * uses_pyproject + ['build-tag = "auto"', *lines]
    return Hint(f"to let CI do the first sync, add this to {directory / file} in a pull request", *lines)


def require_unchanged_settings(directory: Path, exempt_files: set[Path]) -> None:
    """Fails if a first sync has saved a setting, such as the fix for a build. The job `prove` would fail without that setting."""
    files = [folder / name for folder in (directory, directory / "requirements") for name in ("asaman.toml", "pyproject.toml")]
    if changes := run_git("diff", "--no-color", "--", *(file for file in files if file not in exempt_files)):
        raise JobError(
            "the first sync needs settings that the pull request lacks",
            Hint("review this change, and commit it", *changes.splitlines()[2:]),
            cause="the job `commit` pushes no such settings, because a build could have changed them",
        )
