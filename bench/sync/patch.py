"""Measures how long each step of an OpenSSL upgrade takes in an application. For comparison, also measures the application's first `asaman sync`.

    python3 -m bench.sync.patch FOLDER [STEP...]

The script needs python3.15, uv and pypi-server on PATH. It appends the output of all commands to FOLDER/log.
"""

import argparse
import os
import shutil
import socket
import subprocess
import time
from pathlib import Path

from bench.measure import Figures, table

CHECKOUT = Path(__file__).resolve().parents[2]
INDEX_PORT = 8417
INDEX_URL = f"http://127.0.0.1:{INDEX_PORT}"
UPLOAD_COMMAND = f"uv publish --publish-url {INDEX_URL} --check-url {INDEX_URL}/simple/ -u none -p none wheels/*.whl"
COMMIT_COMMAND = "git add -A; git -c user.name=bench -c user.email=bench@example.org commit -qm"
SYNC_COMMAND = f"asaman sync --no-install --no-hash --python 3.15 --wheels-from {INDEX_URL}/simple/"
SCRIPT_BY_STEP = {
    # Build cryptography with --exclude-newer, which limits C libraries too. asaman then locks OpenSSL 3.6.4, and the benchmark upgrades it.
    # Build the other packages without that option, because it would exclude some of their build dependencies.
    "first sync": f"""grep ^cryptography= ../all.txt > requirements.txt; {SYNC_COMMAND} --exclude-newer 2026-10-03
        cp ../all.txt requirements.txt; {SYNC_COMMAND}""",
    # The "first sync" step locked a different OpenSSL version for the package psycopg-c.
    # sed deletes that pin, so that psycopg-c uses the same old OpenSSL as the package cryptography.
    "set-up": f"""sed -i '/^name = "psycopg-c"/,/^$/{{/openssl-/d}}' requirements.build.toml; {SYNC_COMMAND}
        git init -q; echo wheels > .gitignore; {COMMIT_COMMAND} first; {UPLOAD_COMMAND}""",
    "SBOM": "asaman sbom -o ../sbom.json; grep :openssl: ../sbom.json; asaman affected openssl",
    "preview": "asaman sync --no-install --upgrade openssl --dry-run",
    "upgrade": f"asaman sync --no-install --upgrade openssl; {COMMIT_COMMAND} upgrade",
    "proof": "asaman verify wheels --since HEAD~",
    "upload": UPLOAD_COMMAND,
    "deployment": f"""python3.15 -m venv --clear ../venv
        ../venv/bin/pip install --index-url {INDEX_URL}/simple/ --only-binary :all: --require-hashes -r verified-requirements.txt
        ../venv/bin/python -c 'from cryptography.hazmat.backends.openssl import backend; print(backend.openssl_version_text())'""",
}


def wait_for_package_index_to_start() -> None:
    for _ in range(100):
        with socket.socket() as client:
            if client.connect_ex(("127.0.0.1", INDEX_PORT)) == 0:
                return
        time.sleep(0.2)
    raise SystemExit(f"pypi-server does not answer at {INDEX_URL}")


def time_each_step_of_upgrading_openssl(folder: Path, steps: list[str]) -> None:
    """Starts a local package index, runs the given steps until one fails, and prints a table of their durations."""
    project, wheelhouse = folder / "project", folder / "wheelhouse"
    project.mkdir(parents=True, exist_ok=True)
    wheelhouse.mkdir(exist_ok=True)
    shutil.copy(CHECKOUT / "bench/sync/large-web.txt", folder / "all.txt")
    os.environ |= {"XDG_CACHE_HOME": str(folder / "cache"), "UV_PYTHON_DOWNLOADS": "never", "PATH": f"{CHECKOUT}:{os.environ['PATH']}"}
    # Start the index server from a shell that exits at once, so that the server is not a child of this process.
    # Otherwise the measuring class `Figures` would hang, because it waits for all child processes.
    server_command = f"pypi-server run -i 127.0.0.1 -p {INDEX_PORT} -a . -P . --disable-fallback . >/dev/null 2>&1 & echo $!"
    server_pid = int(subprocess.check_output(server_command, shell=True, cwd=wheelhouse))
    figures = {}
    try:
        wait_for_package_index_to_start()
        for step in steps:
            figures[step] = [Figures([(project, ["sh", "-ec", f"exec >>../log 2>&1; echo '## {step}'; {SCRIPT_BY_STEP[step]}"])])]
            if Figures.all_failed:
                break
    finally:
        os.kill(server_pid, 15)
    print(table(figures))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python3 -m bench.sync.patch", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("steps", nargs="*", choices=[[], *SCRIPT_BY_STEP], help="repeats some steps in the folder of an earlier run")
    options = parser.parse_args()
    time_each_step_of_upgrading_openssl(options.folder.resolve(), options.steps or list(SCRIPT_BY_STEP))
