"""The commands that each release runs on one tiny package, both to record its files and to test them."""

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


def index_of(folder):
    index = Index()
    index.publish({file.name: file.read_bytes() for file in sorted(folder.iterdir())}, "2020-01-01T00:00:00Z")
    return index


def sample_index():
    return index_of(SAMPLES / "index")


def prepare_inputs(project, index):
    """Gives the project the inputs that all releases get."""
    project.env = {name: value for name, value in project.env.items() if not re.match(r"(?i)PIP_|UV_(?!PYTHON_DOWNLOADS)|.*_PROXY", name)}
    project.env |= {"PIP_CONFIG_FILE": os.devnull, "PIP_INDEX_URL": index.url, "ASAMAN_KEY_PASSPHRASE": "only a sample"}
    shutil.copytree(SAMPLES / "index", project / "published")
    shutil.copytree(SAMPLES / "changed", project / "changed")
    project.write({"requirements.txt": f"tiny==1.0 --hash=sha256:{sha256(SDIST)}\n", "projects.txt": "tiny\nmaker  # has no source\n"})


def synced_index():
    """The packages of the project that a release synced. `old` is only for its first Python."""
    return index_of(SAMPLES / "synced-index")


def json_report(project, line, code=0):
    project.run(f"rm -f report.json; asaman {line} --json report.json", code=code)
    return json.loads(project.read("report.json"))


def comparison_reports(project, first=False):
    """The reports that need no stored file of a release. The first release has other commands."""
    return {
        "diff": json_report(project, f"diff wheels/{WHEEL} published/{WHEEL}", code=1),
        "stress": json_report(project, (f"verify -s published/{SDIST.name}" if first else "stress requirements.txt") + " --vary cpu-count"),
        "differs": json_report(project, f"reproduce changed/{WHEEL} -o unused" if first else f"verify changed/{WHEEL}", code=1),
    }


def other_reports(project, first=False):
    """The other reports."""
    found = {
        "build": json_report(project, "-r requirements.txt -o built"),
        "verify": json_report(project, "reproduce tiny==1.0" if first else "verify tiny==1.0 --recipes recipes --sign sample-key.pem"),
    }
    project.run("asaman lock requirements.txt --graph json > graph.json")
    found["graph"] = json.loads(project.read("graph.json"))
    if first:
        project.run("asaman survey projects.txt --title Tiny")
        return found | {"survey": json.loads(project.read("survey/survey.json"))}
    project.run("asaman evidence tiny==1.0 -o evidence.zip")
    archive = {name: None for name in read_archive(project / "evidence.zip") if "/" not in name}
    return found | {"record": json.loads(project.read(f"built/{WHEEL}.build.json")), "archive": archive}


def verify_changed(project, options="", code=0):
    """Checks a wheel that its source does not explain."""
    shutil.copy(SDIST, project / "changed")
    project.write({"changed.txt": f"tiny==1.0 --hash=sha256:{sha256(project / 'changed' / WHEEL)} --hash=sha256:{sha256(SDIST)}\n"})
    project.run(f"asaman verify changed.txt --quick --no-index --find-links changed {options}", code=code)


@contextlib.contextmanager
def run_server(project, *options):
    """Runs asaman serve, and yields a function that asks it."""
    port, login = free_port(), {"Authorization": "Bearer " + project.read("sample-token.txt").strip()}
    client = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def ask(route, method="GET", body=None):
        path = route.replace("SHA", sha256(project / "published" / WHEEL)).replace("WHEEL", WHEEL)
        try:
            answer = client.open(urllib.request.Request(f"http://127.0.0.1:{port}{path}", body, login, method=method))
        except urllib.error.HTTPError as refusal:
            answer = refusal
        with answer:
            payload = answer.read()
            print(method, path, answer.status, payload[:200])
            content = json.loads(payload) if route.startswith("/api") and answer.status != 204 else None
            return {"answer": f"{answer.status} {answer.headers.get_content_type()}", "json": content}

    with project.start(["asaman", "serve", "-q", "--data", "data", "--log", "-", "--port", port, *options], port) as process:
        yield ask
        process.terminate()
        process.wait()
