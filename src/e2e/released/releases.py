"""Provides helpers for the backward compatibility tests.

record.py calls these helpers with an earlier asaman version and stores the output. The tests call them with the version under test.
"""

import contextlib
import json
import os
import re
import shutil
import urllib.error
import urllib.request

from ci.runners import parse_yaml
from harness import CHECKOUT
from harness.index import Index
from harness.packages import read_archive, sha256
from harness.project import free_port

EARLIER_VERSIONS_DIR = CHECKOUT / "src/test/released"
# Only this release has options.json, routes.json and ci.json, which list the interface that programs rely on.
LATEST_RELEASE_DIR = EARLIER_VERSIONS_DIR / "62a100fa2"
WHEEL, SDIST = "tiny-1.0-py3-none-any.whl", EARLIER_VERSIONS_DIR / "index/tiny-1.0.tar.gz"
ASSERT_CLEAN_TREE = 'git diff --exit-code; test -z "$(git status --porcelain)"'
# The Cargo.lock patches in src/test/released contain this placeholder instead of the URL of Cargo's default registry.
REGISTRY_PLACEHOLDER = "DEFAULT-REGISTRY"
# The packages of the sample `reviewed` name their repositories below these URLs, which git rewrites to local ones.
CODE_HOST, UNREACHABLE_CODE_HOST = "https://code.example/team/", "https://down.example/team/"


def serve_directory_as_index(folder):
    """Starts a package index that serves the distributions in `folder`."""
    index = Index()
    index.publish({file.name: file.read_bytes() for file in sorted(folder.iterdir())}, "2020-01-01T00:00:00Z")
    return index


def serve_index_with_tiny_package():
    return serve_directory_as_index(EARLIER_VERSIONS_DIR / "index")


def prepare_project_for_tiny_package(project, index):
    """Writes the requirements and distributions of the test package `tiny` into the project, and makes `index` its only package index."""
    project.env = {name: value for name, value in project.env.items() if not re.match(r"(?i)PIP_|UV_(?!PYTHON_DOWNLOADS)|.*_PROXY", name)}
    project.env |= {"PIP_CONFIG_FILE": os.devnull, "PIP_INDEX_URL": index.url, "ASAMAN_KEY_PASSPHRASE": "only a sample"}
    shutil.copytree(EARLIER_VERSIONS_DIR / "index", project / "published")
    shutil.copytree(EARLIER_VERSIONS_DIR / "changed", project / "changed")
    project.write({"requirements.txt": f"tiny==1.0 --hash=sha256:{sha256(SDIST)}\n"})


def serve_index_for_synced_projects():
    """Starts a package index with the dependencies of the projects stored in src/test/released/*/synced."""
    return serve_directory_as_index(EARLIER_VERSIONS_DIR / "synced-index")


def serve_index_for_guarded_project(folder):
    """Serves the index of a sample `guarded`. Its build tool has a release from 5 October 2026, four days before Python 3.15 came out."""
    index = serve_directory_as_index(folder)
    index.publish({file.name: file.read_bytes() for file in folder.glob("maker-2.0-*")}, "2026-10-05T00:00:00Z")
    return index


@contextlib.contextmanager
def serve_index_and_code_hosts(project, sample_dir):
    """Serves the distributions and git repositories of a sample `reviewed` to the project's commands, and yields the index.

    UNREACHABLE_CODE_HOST answers each request with an error, until the caller deletes ../host/outage.
    """
    host = project.at(project.path.with_name("host"))
    host.run(f'for file in "{sample_dir}"/repositories/*; do git clone -q --bare "$file" "$(basename "$file" .bundle)"; done')
    with serve_directory_as_index(sample_dir / "index") as index, Index(lambda request: request.send(status=503)) as failing_host:
        # A rebuild takes only build dependencies that are older than the package.
        index.publish({file.name: file.read_bytes() for file in sample_dir.glob("index/packer-*")}, "2019-01-01T00:00:00Z")
        local_copies = f'[url "file://{host}/"]\ninsteadOf = {CODE_HOST}\ninsteadOf = {UNREACHABLE_CODE_HOST}\n'
        # Among rules for the same prefix, git takes the first.
        host.write({"gitconfig": f'[include]\npath = outage\n[protocol "file"]\nallow = always\n{local_copies}'})
        host.write({"outage": f'[url "{failing_host.root}/"]\ninsteadOf = {UNREACHABLE_CODE_HOST}\n'})
        project.env |= {"GIT_CONFIG_GLOBAL": host / "gitconfig", "PIP_FIND_LINKS": None}
        yield index


@contextlib.contextmanager
def pause_outage(project):
    """Lets UNREACHABLE_CODE_HOST answer. A review or a verification of its update fails while it is down."""
    project.run("mv ../host/outage ../host/paused")
    yield
    project.run("mv ../host/paused ../host/outage")


def apply_only_these_updates(project, sample_dir, names):
    """Writes the requirements.txt of a sample `reviewed`, with the new release of each named package and the old one of all others."""
    old, new = ((sample_dir / state / "requirements.txt").read_text().splitlines(keepends=True) for state in ("before", "project"))
    project.write({"requirements.txt": "".join(line if line.partition("==")[0] in names else old[number] for number, line in enumerate(new))})


def restore_synced_project(project, stored_dir, index):
    """Copies a stored project with a uv.lock into `project`, points it at `index`, and commits it."""
    project.run(f"cp -r '{stored_dir}'/. .; sed -Ei 's|http://127.0.0.1:[0-9]+|{index.root}|' *.toml uv.lock wheels/*.json")
    commit_including_ignored_files(project)


def commit_including_ignored_files(project):
    """Commits all files, including the git-ignored wheels/*.build.json, so that a later `git diff` detects a change to any file."""
    project.run("git init -qb main; git add --all --force")
    project.commit()


def configure_cargo_for_mock_registry(project, registry):
    """Makes Cargo download crates from the mock `registry`.

    Returns the URL of Cargo's default registry, which Cargo still writes into Cargo.lock as the `source` of each crate.
    """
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


def read_ci_parameters(shared, checkout):
    """Returns the inputs, secrets and outputs of the action, the reusable workflow and the GitLab template in `checkout`.

    The result maps a name such as "action.yml inputs.mode" to whether every caller must set that parameter.
    """
    action, workflow, template = "action.yml", ".github/workflows/sync.yml", "tools/action/gitlab.yml"
    first_documents = {file: parse_yaml(shared, (checkout / file).read_text().partition("\n---\n")[0]) for file in (action, workflow, template)}
    # PyYAML parses the key `on` as the boolean true.
    github_interfaces = {action: first_documents[action], workflow: first_documents[workflow]["true"]["workflow_call"]}
    return {
        f"{file} {kind}.{name}": declaration.get("required", False)
        for file, interface in github_interfaces.items()
        for kind in ("inputs", "secrets", "outputs")
        for name, declaration in interface.get(kind, {}).items()
    } | {f"{template} inputs.{name}": "default" not in declaration for name, declaration in first_documents[template]["spec"]["inputs"].items()}


def list_json_fields(value, path=""):
    """Returns the set of field paths in a JSON value, for comparing the structure of two values.

    Each path appears both alone and with its type, as in `.name` and `.name: str`. A null field appears only alone, so it matches any type.
    """
    paths = {path}
    if value is not None:
        paths.add(f"{path}: {type(value).__name__.replace('float', 'int')}")
    if isinstance(value, dict):
        paths.update(*(list_json_fields(item, f"{path}.{name}") for name, item in value.items()))
    if isinstance(value, list):
        paths.update(*(list_json_fields(item, f"{path}[]") for item in value))
    return paths


def run_and_read_json_report(project, arguments, code=0):
    project.run(f"rm -f report.json; asaman {arguments} --json report.json", code=code)
    return json.loads(project.read("report.json"))


def run_review_case(project, sample_dir, case):
    """Runs one entry of review/cases.json in a sample `reviewed`, checks its exit code, and returns its JSON report."""
    apply_only_these_updates(project, sample_dir, case["updated"])
    if case["decisions"]:
        shutil.copy(sample_dir / "review/asaman-accepted.toml", project)
    report = run_and_read_json_report(project, case["command"], case["code"])
    project.run("rm -f report.json asaman-accepted.toml")
    return report


def collect_comparison_reports(project):
    """Returns the JSON reports of `asaman diff`, `asaman stress` and a failing `asaman verify`."""
    return {
        "diff": run_and_read_json_report(project, f"diff wheels/{WHEEL} published/{WHEEL}", code=1),
        "stress": run_and_read_json_report(project, "stress requirements.txt --vary cpu-count"),
        "differs": run_and_read_json_report(project, f"verify changed/{WHEEL}", code=1),
    }


def collect_build_and_verify_reports(project):
    """Returns the JSON reports from building, verifying and locking the test package `tiny`."""
    reports = {
        "build": run_and_read_json_report(project, "-r requirements.txt -o built"),
        "verify": run_and_read_json_report(project, "verify tiny==1.0 --recipes recipes --sign sample-key.pem"),
    }
    project.run("asaman lock requirements.txt --graph json > graph.json")
    reports["graph"] = json.loads(project.read("graph.json"))
    project.run("asaman evidence tiny==1.0 -o evidence.zip")
    archive = {name: None for name in read_archive(project / "evidence.zip") if "/" not in name}
    return reports | {"record": json.loads(project.read(f"built/{WHEEL}.build.json")), "archive": archive}


def verify_tampered_wheel(project, options="", code=0):
    """Runs `asaman verify --quick` on a wheel whose files differ from its sdist."""
    shutil.copy(SDIST, project / "changed")
    project.write({"changed.txt": f"tiny==1.0 --hash=sha256:{sha256(project / 'changed' / WHEEL)} --hash=sha256:{sha256(SDIST)}\n"})
    project.run(f"asaman verify changed.txt --quick --no-index --find-links changed {options}", code=code)


@contextlib.contextmanager
def run_asaman_server(project, *options):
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
