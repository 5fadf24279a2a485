"""Runs `asaman review` on real updates, with local copies of their git repositories.

The script commits a pylock.toml with the old releases, replaces them with the new ones, and prints the result of each update.
With `--time`, it measures the processor time and the memory of runs with an empty cache instead.

A server on loopback stands in for the code host. It serves each repository in COPIES, which has them as HOST/OWNER/NAME in lower case.
Add a relative link to a copy for each other name that a release uses. A link in lower case is a former name. Like GitHub,
the server redirects only its web page.
Every other URL leads to a closed port.
"""

import argparse
import csv
import json
import multiprocessing
import os
import shlex
import shutil
import subprocess
import tempfile
import threading
import urllib.parse
import urllib.request
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from bench.measure import Figures, table
from bench.verify.hosts import GitRequestHandler, GitServer
from bench.verify.replay import run_git

CHECKOUT = Path(__file__).resolve().parents[2]
PEER_ARGUMENTS = "verify --quick --since HEAD --check-updates"
RESULTS = ["stopped", "accepted", "unchecked", "passed"]


@dataclass(frozen=True)
class Update:
    package: str
    old: str
    new: str


@dataclass(frozen=True)
class Usage:
    """The fields of `Figures` that `table` prints. Unlike `Figures`, they can be sent between processes."""

    wall: float
    cpu: float
    memory: float
    failed: int


class RedirectingGitRequestHandler(GitRequestHandler):
    """Redirects the web page of a repository's former name, and still serves git under that name."""

    def do_GET(self) -> None:
        copies = self.server.repositories_directory
        *name, rest = self.path.removeprefix("/").split("/", 3)
        link = copies / "/".join(name).lower()
        if rest.startswith("info/refs") or not link.is_symlink() or link.readlink().is_absolute():
            return super().do_GET()
        self.send_response(301)
        self.send_header("Location", f"/{os.path.relpath(link.parent / link.readlink(), copies)}/{rest}")
        self.send_header("Content-Length", "0")
        self.end_headers()


def read_updates(path: Path, old_column: str, new_column: str) -> list[Update]:
    rows = csv.DictReader((line for line in path.read_text().splitlines() if not line.startswith("#")), delimiter="\t")
    return [Update(row["package"], row[old_column], row[new_column]) for row in rows if row[new_column] != "-"]


def create_lock_entry(index_url: str, package: str, version: str) -> str:
    """Returns the table of a pylock.toml for one release, with its sdist and all its wheels."""
    page_url = f"{index_url.rstrip('/')}/{package}/"
    with urllib.request.urlopen(urllib.request.Request(page_url, headers={"Accept": "application/vnd.pypi.simple.v1+json"})) as response:
        files = json.load(response)["files"]
    sdists, wheels = [], []
    for file in files:
        name, url = file["filename"], urllib.parse.urljoin(page_url, file["url"])
        entry = f'{{ name = "{name}", url = "{url}", hashes = {{ sha256 = "{file["hashes"]["sha256"]}" }} }}'
        if name.endswith(".whl") and name.split("-")[1] == version:
            wheels.append(f"  {entry},\n")
        elif name.endswith((f"-{version}.tar.gz", f"-{version}.zip")):
            sdists.append(f"sdist = {entry}\n")
    if not sdists and not wheels:
        raise SystemExit(f"the index has no file of {package} {version}")
    return f'\n[[packages]]\nname = "{package}"\nversion = "{version}"\n{"".join(sdists[:1])}wheels = [\n{"".join(wheels)}]\n'


def create_project(project: Path, updates: list[Update], options: argparse.Namespace) -> Path:
    """Creates a git repository whose last commit locks the old releases, and whose working tree locks the new ones."""
    def write_lock(versions: list[str]) -> None:
        with ThreadPoolExecutor(4) as pool:
            entries = pool.map(lambda update, version: create_lock_entry(options.index_url, update.package, version), updates, versions)
            (project / "pylock.toml").write_text('lock-version = "1.0"\ncreated-by = "bench"\n' + "".join(entries))

    shutil.rmtree(project, ignore_errors=True)
    project.mkdir(parents=True)
    for file in options.add:
        shutil.copy(file, project)
    write_lock([update.old for update in updates])
    for command in ("init -q -b main", "add -A", "commit -qm old"):
        run_git(project, *command.split())
    write_lock([update.new for update in updates])
    return project


def redirect_git(host: GitServer, config: Path) -> None:
    """Sends the git commands of all later processes to `host` if it has the repository, and otherwise to a closed port."""
    copies = host.repositories_directory
    rules = {f"https://{name}": f"http://127.0.0.1:{host.server_port}/{name}" for name in (path.relative_to(copies) for path in copies.glob("*/*/*"))}
    rules["https://"] = "http://127.0.0.1:9/"
    config.write_text("".join(f'[url "{target}"]\ninsteadOf = {prefix}\n' for prefix, target in rules.items()))
    os.environ.update(GIT_CONFIG_GLOBAL=str(config), GIT_ALLOW_PROTOCOL="http")


def review(command: list[str], project: Path, work: Path) -> None:
    """Runs the command in the project, and prints the updates by result."""
    report, output = work / "report.json", work / "output.txt"
    report.unlink(missing_ok=True)
    with output.open("w") as log:
        environment = {**os.environ, "XDG_CACHE_HOME": str(work / "cache")}
        process = subprocess.run([*command, "--json", report], cwd=project, env=environment, stdout=log, stderr=log, check=False)
    print(f"asaman ended with exit code {process.returncode}; its output is in {output}")
    updates = json.loads(report.read_text()).get("updates") if report.exists() else None
    if updates is None:
        raise SystemExit("asaman reported no updates")
    for result in RESULTS:
        matching = [update for update in updates if update["result"] == result]
        print(f"{result}: {len(matching)} of {len(updates)}")
        for update in matching:
            print(f"  {update['name']} {update.get('previous')} -> {update['version']}")


def measure(command: list[str], project: Path) -> Usage:
    """Runs the command with an empty cache. A stopped update is a result, so only other exit codes count as failures."""
    with tempfile.TemporaryDirectory() as cache:
        figures = Figures([(project, command)], fine=lambda code: code in (0, 1), env={**os.environ, "XDG_CACHE_HOME": cache})
    return Usage(figures.wall, figures.cpu, figures.memory, figures.failed)


def compare_speed(commands: dict[str, list[str]], projects: dict[str, Path], runs: int) -> None:
    usages: dict[str, list[Usage]] = {}
    # `Figures` counts all children of its process. It runs in a process of its own, so that the server's git commands do not count.
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        for title, project in projects.items():
            for name, command in list(commands.items()) * runs:
                usage = pool.submit(measure, command, project).result()
                usages.setdefault(f"{title}, {name}", []).append(usage)
                print(f"{title}, {name}: {usage.cpu:.2f} s of processor time, {usage.memory:.0f} MB", flush=True)
    print(table(usages))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m bench.verify.review", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("updates", type=Path, help="a table with tabs between the columns `package`, `old` and `new`")
    parser.add_argument("copies", type=Path, help="a folder with the repositories")
    parser.add_argument("work", type=Path, help="a folder for the project, the cache and the reports")
    parser.add_argument("--only", nargs="+", default=[], metavar="NAME", help="review only these packages")
    parser.add_argument("--next", action="store_true", help="review the updates from the column `new` to the column `next`")
    parser.add_argument("--add", nargs="+", type=Path, default=[], metavar="FILE", help="commit these files too, such as asaman-accepted.toml")
    parser.add_argument("--asaman", type=Path, default=CHECKOUT / "asaman")
    parser.add_argument("--arguments", default="review --since HEAD", help="the arguments of asaman (default: %(default)s)")
    parser.add_argument("--index-url", required=True, help="the package index that lists the files of the releases")
    parser.add_argument("--time", type=int, metavar="RUNS", help="measure all updates together, or each one of --only by itself")
    parser.add_argument("--peer", type=Path, help=f"with --time, also measure `{PEER_ARGUMENTS}` of this asaman")
    options = parser.parse_args()
    updates = read_updates(options.updates, *(("new", "next") if options.next else ("old", "new")))
    if unknown := set(options.only) - {update.package for update in updates}:
        parser.error(f"{options.updates} has no update of {', '.join(sorted(unknown))}")
    updates = [update for update in updates if not options.only or update.package in options.only]
    work = options.work.resolve()
    work.mkdir(parents=True, exist_ok=True)
    commands = {"asaman": [str(options.asaman.absolute()), *shlex.split(options.arguments)]}
    if options.peer:
        commands["peer"] = [str(options.peer.absolute()), *PEER_ARGUMENTS.split()]
    with GitServer(options.copies) as host:
        host.RequestHandlerClass = RedirectingGitRequestHandler
        threading.Thread(target=host.serve_forever, daemon=True).start()
        redirect_git(host, work / "gitconfig")
        if options.time:
            groups = {update.package: [update] for update in updates} if options.only else {f"{len(updates)} updates": updates}
            projects = {title: create_project(work / "projects" / title, group, options) for title, group in groups.items()}
            compare_speed(commands, projects, options.time)
        else:
            review(commands["asaman"], create_project(work / "project", updates, options), work)
        host.shutdown()


if __name__ == "__main__":
    main()
