#!/usr/bin/env python3
"""Times an update of OpenSSL beside the first sync of an application, from the SBOM to the deployment.

It needs python3.14, uv and pypi-server on PATH. The output of all commands goes to FOLDER/log.
"""

import argparse
import os
import shutil
import socket
import subprocess
import time
from pathlib import Path

from measure import Figures, table

CHECKOUT = Path(__file__).resolve().parents[1]
PORT = 8417
INDEX = f"http://127.0.0.1:{PORT}"
UPLOAD = f"uv publish --publish-url {INDEX} --check-url {INDEX}/simple/ -u none -p none wheels/*.whl"
COMMIT = "git add -A; git -c user.name=bench -c user.email=bench@example.org commit -qm"
SYNC = f"asaman sync --no-install --no-hash --python 3.14 --wheels-from {INDEX}/simple/"
STEPS = {
    # On that day the channel had OpenSSL 3.6.4, but the index lacked some build tools of the other packages.
    "first sync": f"""grep ^cryptography= ../all.txt > requirements.txt; {SYNC} --exclude-newer 2026-10-03
        cp ../all.txt requirements.txt; {SYNC}""",
    # Without its own pin, psycopg-c gets the old OpenSSL that all builds share.
    "set-up": f"""sed -i '/^name = "psycopg-c"/,/^$/{{/openssl-/d}}' requirements.build.toml; {SYNC}
        git init -q; echo wheels > .gitignore; {COMMIT} first; {UPLOAD}""",
    "SBOM": "asaman sbom -o ../sbom.json; grep :openssl: ../sbom.json; asaman affected openssl",
    "preview": "asaman sync --no-install --upgrade openssl --dry-run",
    "upgrade": f"asaman sync --no-install --upgrade openssl; {COMMIT} upgrade",
    "proof": "asaman verify wheels --since HEAD~",
    "upload": UPLOAD,
    "deployment": f"""python3.14 -m venv --clear ../venv
        ../venv/bin/pip install --index-url {INDEX}/simple/ --only-binary :all: --require-hashes -r verified-requirements.txt
        ../venv/bin/python -c 'from cryptography.hazmat.backends.openssl import backend; print(backend.openssl_version_text())'""",
}


def wait_for_index() -> None:
    for _ in range(100):
        with socket.socket() as client:
            if client.connect_ex(("127.0.0.1", PORT)) == 0:
                return
        time.sleep(0.2)
    raise SystemExit(f"pypi-server does not answer at {INDEX}")


def measure(folder: Path, steps: list[str]) -> None:
    project, wheelhouse = folder / "project", folder / "wheelhouse"
    project.mkdir(parents=True, exist_ok=True)
    wheelhouse.mkdir(exist_ok=True)
    shutil.copy(CHECKOUT / "bench/large-web.txt", folder / "all.txt")
    os.environ |= {"XDG_CACHE_HOME": str(folder / "cache"), "UV_PYTHON_DOWNLOADS": "never", "PATH": f"{CHECKOUT}:{os.environ['PATH']}"}
    # Figures waits for every child of this process, so a shell starts the server and ends.
    start = f"pypi-server run -i 127.0.0.1 -p {PORT} -a . -P . --disable-fallback . >/dev/null 2>&1 & echo $!"
    server = int(subprocess.check_output(start, shell=True, cwd=wheelhouse))
    figures = {}
    try:
        wait_for_index()
        for step in steps:
            figures[step] = [Figures([(project, ["sh", "-ec", f"exec >>../log 2>&1; echo '## {step}'; {STEPS[step]}"])])]
            if Figures.all_failed:
                break
    finally:
        os.kill(server, 15)
    print(table(figures))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("steps", nargs="*", choices=[[], *STEPS], help="repeats some steps in the folder of an earlier run")
    options = parser.parse_args()
    measure(options.folder.resolve(), options.steps or list(STEPS))
