"""Counts the pure releases for which a first `asaman sync` stops, because the built wheel lacks files or has code that its build put in.

    python3 -m bench.sync.stops FOLDER [--asaman PATH] [--list FILE] [--count N]

It syncs the releases in the order of the list, in small projects without hermetic builds, and resumes where it stopped.
It prints the counts for bench/surveys.md, and the files of each stop.
"""

import argparse
import re
from pathlib import Path

from bench.sync.packages import CHECKOUT, SCRIPT_DIR, run_asaman
from bench.sync.uv_builds import names_release

RELEASES_PER_PROJECT = 20
SYNC_ARGUMENTS = ["sync", "--no-install", "--no-hash", "--python", "3.15"]
STOP_PATTERN = re.compile(r"(?m)^unknown +(\S+ \S+\s+the buil(?:t wheel lacks files|d put in code)).*\n((?:  .*\n)*)")


def sync_releases(asaman: Path, project: Path, pins: list[str]) -> None:
    """Syncs until every remaining release builds, and saves that run's output in the file `result`."""
    project.mkdir(parents=True, exist_ok=True)
    (project / "asaman.toml").write_text('[sync."requirements.txt"]\nhermetic = false\ncheck-updates = false\n')
    while True:
        (project / "requirements.txt").write_text("".join(f"{pin}\n" for pin in pins))
        run = run_asaman(asaman, project, SYNC_ARGUMENTS, 60)
        if run.exit_code == 0 or "error: stopped the sync" in run.output:
            (project / "result").write_text(run.output)
            return
        errors = "\n".join(re.findall(r"(?m)^error: .*", run.output))
        remaining = [pin for pin in pins if not names_release(errors, pin)]
        if remaining == pins:
            raise SystemExit(f"the sync failed for no package: see {project / 'log'}")
        pins = remaining


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.stops", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--list", type=Path, default=SCRIPT_DIR / "stops-fresh.txt")
    parser.add_argument("--count", type=int, help="take only the first releases of the list")
    options = parser.parse_args()
    sample = re.findall(r"(?m)^[\w.-]+==\S+", options.list.read_text())[: options.count]
    built_count, stops = 0, []
    for start in range(0, len(sample), RELEASES_PER_PROJECT):
        folder = options.folder.resolve() / str(start)
        if not (folder / "result").exists():
            sync_releases(options.asaman.resolve(), folder, sample[start : start + RELEASES_PER_PROJECT])
        built_count += len((folder / "requirements.txt").read_text().splitlines())
        stops += STOP_PATTERN.findall((folder / "result").read_text())
    print(f"{len(sample)} releases, {built_count} built, {len(stops)} stopped")
    print(*(f"{release}\n{files}" for release, files in stops), sep="")
