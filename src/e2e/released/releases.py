"""Runs the commands that record.py and the tests share: record.py with a released asaman, the tests with the current one."""

import contextlib
import json
import os
import re
import shutil
import urllib.error
import urllib.request

from harness import CHECKOUT
from harness.index import Index
from harness.packages import read_archive, sha256
from harness.project import free_port

SAMPLES = CHECKOUT / "src/test/released"
WHEEL, SDIST = "tiny-1.0-py3-none-any.whl", SAMPLES / "index/tiny-1.0.tar.gz"
ASSERT_CLEAN_TREE = 'git diff --exit-code; test -z "$(git status --porcelain)"'
# Stored patches of Cargo.lock have this text in place of the URL of Cargo's default registry, so that no sample names a real registry.
REGISTRY_PLACEHOLDER = "DEFAULT-REGISTRY"


def serve_directory(folder):
    """Starts a package index that serves the distributions in `folder`."""
    index = Index()
    index.publish({file.name: file.read_bytes() for file in sorted(folder.iterdir())}, "2020-01-01T00:00:00Z")
    return index


def serve_tiny_package():
    return serve_directory(SAMPLES / "index")


def prepare_inputs(project, index):
    """Writes the input files that every release is run on, and makes `index` the project's only package index."""
    project.env = {name: value for name, value in project.env.items() if not re.match(r"(?i)PIP_|UV_(?!PYTHON_DOWNLOADS)|.*_PROXY", name)}
    project.env |= {"PIP_CONFIG_FILE": os.devnull, "PIP_INDEX_URL": index.url, "ASAMAN_KEY_PASSPHRASE": "only a sample"}
    shutil.copytree(SAMPLES / "index", project / "published")
    shutil.copytree(SAMPLES / "changed", project / "changed")
    project.write({"requirements.txt": f"tiny==1.0 --hash=sha256:{sha256(SDIST)}\n", "projects.txt": "tiny\nmaker  # has no source\n"})


def serve_synced_packages():
    """Starts a package index for the `synced` sample projects, which need the package `old` only on Python 3.11."""
    return serve_directory(SAMPLES / "synced-index")


def commit_with_build_records(project):
    """Commits all files, even the build records that wheels/.gitignore excludes, so that ASSERT_CLEAN_TREE detects changes to them."""
    project.run("git init -qb main; git add --all --force")
    project.commit()


def use_crate_registry(project, registry):
    """Makes Cargo download from the mock `registry`. Returns the `source` value that Cargo.lock still records for its crates."""
    project.env["CARGO_HOME"] = project.at(project.path.with_name("cargo")).write({"config.toml": registry.cargo_config}).path
    registry.add("probe", "1.0.0", "2020-01-01")
    manifest = '[package]\nname = "user"\nversion = "1.0.0"\n[dependencies]\nprobe = "1"\n'
    crate = project.at(project.env["CARGO_HOME"] / "user").write({"Cargo.toml": manifest, "src/lib.rs": ""})
    crate.run("cargo generate-lockfile -q")
    return re.search(r'source = "(.*)"', crate.read("Cargo.lock"))[1]


def read_sbom(folder):
    """Returns the components and dependencies in the folder's sbom.cdx.json, with the index's address masked."""
    sbom = json.loads(re.sub(r"127\.0\.0\.1(:|%3A)\d+", "INDEX", (folder / "sbom.cdx.json").read_text()))
    return sbom["components"], sbom["dependencies"]


def run_for_json_report(project, arguments, code=0):
    project.run(f"rm -f report.json; asaman {arguments} --json report.json", code=code)
    return json.loads(project.read("report.json"))


def collect_comparison_reports(project, first=False):
    """Returns the JSON reports of `diff`, `stress` and a failing `verify`. With `first`, uses the first release's commands."""
    return {
        "diff": run_for_json_report(project, f"diff wheels/{WHEEL} published/{WHEEL}", code=1),
        "stress": run_for_json_report(project, (f"verify -s published/{SDIST.name}" if first else "stress requirements.txt") + " --vary cpu-count"),
        "differs": run_for_json_report(project, f"reproduce changed/{WHEEL} -o unused" if first else f"verify changed/{WHEEL}", code=1),
    }


def collect_build_and_verify_reports(project, first=False):
    """Returns the JSON that building, verifying and locking `tiny` produce. With `first`, uses the first release's commands."""
    reports = {
        "build": run_for_json_report(project, "-r requirements.txt -o built"),
        "verify": run_for_json_report(project, "reproduce tiny==1.0" if first else "verify tiny==1.0 --recipes recipes --sign sample-key.pem"),
    }
    project.run("asaman lock requirements.txt --graph json > graph.json")
    reports["graph"] = json.loads(project.read("graph.json"))
    if first:
        project.run("asaman survey projects.txt --title Tiny")
        return reports | {"survey": json.loads(project.read("survey/survey.json"))}
    project.run("asaman evidence tiny==1.0 -o evidence.zip")
    archive = {name: None for name in read_archive(project / "evidence.zip") if "/" not in name}
    return reports | {"record": json.loads(project.read(f"built/{WHEEL}.build.json")), "archive": archive}


def verify_tampered_wheel(project, options="", code=0):
    """Runs `asaman verify --quick` on a wheel whose files differ from its sdist."""
    shutil.copy(SDIST, project / "changed")
    project.write({"changed.txt": f"tiny==1.0 --hash=sha256:{sha256(project / 'changed' / WHEEL)} --hash=sha256:{sha256(SDIST)}\n"})
    project.run(f"asaman verify changed.txt --quick --no-index --find-links changed {options}", code=code)


@contextlib.contextmanager
def run_server(project, *options):
    """Runs `asaman serve`, and yields a function that sends it an authenticated HTTP request."""
    port, headers = free_port(), {"Authorization": "Bearer " + project.read("sample-token.txt").strip()}
    client = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def send_request(route, method="GET", body=None):
        path = route.replace("SHA", sha256(project / "published" / WHEEL)).replace("WHEEL", WHEEL)
        try:
            response = client.open(urllib.request.Request(f"http://127.0.0.1:{port}{path}", body, headers, method=method))
        except urllib.error.HTTPError as error_response:
            response = error_response
        with response:
            payload = response.read()
            print(method, path, response.status, payload[:200])
            content = json.loads(payload) if route.startswith("/api") and response.status != 204 else None
            return {"answer": f"{response.status} {response.headers.get_content_type()}", "json": content}

    with project.start(["asaman", "serve", "-q", "--data", "data", "--log", "-", "--port", port, *options], port) as process:
        yield send_request
        process.terminate()
        process.wait()
