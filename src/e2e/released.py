#!/usr/bin/env python3
"""What earlier releases stored and offered still works. Uses only the command line and HTTP.

    released.py [FOLDER]                tests the programs in FOLDER (default: this checkout)
    released.py FOLDER --record NAME    has the release in FOLDER write src/test/released/NAME

Never change a stored sample. New options, routes and fields need no change here.
"""

import argparse
import contextlib
import functools
import hashlib
import http.server
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tarfile
import tempfile
import threading
import time
import traceback
import urllib.error
import urllib.request
import zipfile
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
SAMPLES = CHECKOUT / "src/test/released"
FIRST = "91e5e65"
WHEEL = "tiny-1.0-py3-none-any.whl"
SDIST = SAMPLES / "index/tiny-1.0.tar.gz"
# A valid value for each option that does not take "1".
VALUES = {
    "--as-of": "2024-01-01",
    "--exclude-newer": "2024-01-01",
    "--build-deps": "source",
    "--format": "pylock",
    "--graph": "json",
    "--max-size": "1GB",
    "--policy": "strict",
    "--remote-header": "a=b",
    "--remote-property": "a=b",
    "--require": "match",
    "--sandbox": "auto",
    "--toolchain": "gcc=14.2",
    "--wheels": "pure",
}
ARGUMENTS = {
    "affected": "a",
    "canonicalise": "a",
    "canonicalize": "a",
    "diff": "a b",
    "generate": "a",
    "key": "show a",
    "root": "debian a",
    "survey": "a",
}
ROUTES = """/ /search?q=ti /project/tiny /wheel/SHA /badge/tiny /feed.atom /metrics /health /simple/ /simple/tiny/
/files/tiny/WHEEL /evidence/ /openapi.json /api/state /api/queue /api/wheels /api/wheels?result=match
/api/wheels/SHA /api/projects /api/projects/tiny /api/projects/nothing"""


def sha256(file):
    return hashlib.sha256(Path(file).read_bytes()).hexdigest()


def read(file):
    return json.loads(Path(file).read_text())


def write(file, value):
    Path(file).write_text(json.dumps(value, indent=1) + "\n")


def fields(value, path=""):
    """Every field with its type. Null stands for any type."""
    found = {path}
    if value is not None:
        found.add(f"{path}: {type(value).__name__.replace('float', 'int')}")
    if isinstance(value, dict):
        found.update(*(fields(each, f"{path}.{name}") for name, each in value.items()))
    if isinstance(value, list):
        found.update(*(fields(each, f"{path}[]") for each in value))
    return found


def keeps(old, new):
    lost = fields(old) - fields(new)
    assert not lost, f"lost fields: {sorted(lost)}"


class Index(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        name = self.path.strip("/").split("/")[-1]
        if self.path.startswith("/files/"):
            body = (SAMPLES / "index" / name).read_bytes()
        else:
            listed = [
                {
                    "filename": file.name,
                    "url": f"/files/{file.name}",
                    "hashes": {"sha256": sha256(file)},
                    "size": file.stat().st_size,
                    "upload-time": "2020-01-01T00:00:00Z",
                }
                for file in sorted(SAMPLES.glob(f"index/{name}-*"))
            ]
            body = json.dumps({"meta": {"api-version": "1.1"}, "name": name, "files": listed}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/vnd.pypi.simple.v1+json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body)

    do_HEAD = do_GET

    def log_message(self, *_):
        pass


def run(line, *more, code=0, stdin=""):
    words = line.split()
    program = "asaman-" + words.pop(0) if words[0] == "generate" else "asaman"
    done = subprocess.run([PROGRAMS / program, *words, *more], input=stdin, text=True, capture_output=True, check=False)
    assert done.returncode == code, f"{line}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout + (done.stderr if code else "")


def reports(release):
    """Runs the commands of a release, and returns their JSON."""
    commands = {
        "build": ("-r requirements.txt -o built", 0),
        "diff": (f"diff built/{WHEEL} published/{WHEEL}", 1),
    }
    if release == FIRST:
        commands["stress"] = (f"verify -s published/{SDIST.name} --vary cpu-count", 0)
        commands["verify"] = ("reproduce tiny==1.0", 0)
        commands["differs"] = (f"reproduce changed/{WHEEL} -o unused", 1)
    else:
        commands["stress"] = ("stress requirements.txt --vary cpu-count", 0)
        commands["verify"] = ("verify tiny==1.0 --recipes recipes --sign sample-key.pem", 0)
        commands["differs"] = (f"verify changed/{WHEEL}", 1)
    found = {}
    for name, (line, code) in commands.items():
        run(f"{line} --json {name}.json", code=code)
        found[name] = read(f"{name}.json")
    found["graph"] = json.loads(run("lock requirements.txt --graph json"))
    if release == FIRST:
        run("survey projects.txt --title Tiny")
        found["survey"] = read("survey/survey.json")
    else:
        found["record"] = read(f"built/{WHEEL}.build.json")
        run("evidence tiny==1.0 -o evidence.zip")
        with zipfile.ZipFile("evidence.zip") as archive:
            found["archive"] = {name: None for name in archive.namelist() if "/" not in name}
    return found


@contextlib.contextmanager
def server(*options):
    """Runs asaman serve, and gives a function that asks it."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]

    def ask(route, method="GET", body=None):
        path = route.replace("SHA", sha256(f"published/{WHEEL}")).replace("WHEEL", WHEEL)
        login = {"Authorization": "Bearer " + Path("sample-token.txt").read_text().strip()}
        try:
            answer = urllib.request.urlopen(
                urllib.request.Request(f"http://127.0.0.1:{port}{path}", body, login, method=method), timeout=120
            )
        except urllib.error.HTTPError as refusal:
            answer = refusal
        with answer:
            content = json.load(answer) if route.startswith("/api") and answer.status != 204 else None
            return {"answer": f"{answer.status} {answer.headers.get_content_type()}", "json": content}

    command = [PROGRAMS / "asaman", "serve", "-q", "--data", "data", "--port", str(port), *options]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            for _ in range(1000):
                assert process.poll() is None, "asaman serve ended"
                with contextlib.suppress(OSError):
                    if ask("/api/wheels/SHA")["answer"].startswith("200") or not options:
                        break
                time.sleep(0.2)
            yield ask
        finally:
            process.terminate()


def options(release):
    """The options in the help of each command; those that take a value end with =."""
    commands = re.findall(r"^  ([a-z]+)  +[A-Z]", run("--help"), re.MULTILINE)
    found = {}
    for command in [*commands, "generate", *([""] if release == FIRST else [])]:
        text = run(f"{command} --help" + ("" if release == FIRST else "-all"))
        listed = re.findall(r"^ {2,6}(?:(-\w), )?(--[a-z-]+)(\[?[= ]\[?[A-Z<](?![a-z]+ ))?", text, re.MULTILINE)
        listed = [each for each in listed if each[1] not in ("--help", "--help-all", "--version")]
        if listed:
            found[command] = " ".join(name + "=" * bool(value) for *names, value in listed for name in names if name)
    return found


def changed_wheel(*more, code=0):
    """Checks a wheel that its source does not explain."""
    shutil.copy(SDIST, "changed")
    Path("changed.txt").write_text(f"tiny==1.0 --hash=sha256:{sha256(f'changed/{WHEEL}')} --hash=sha256:{sha256(SDIST)}\n")
    run("verify changed.txt --quick --no-index --find-links changed", *more, code=code)


def record(release):
    run("lock requirements.txt")
    run("bundle -r requirements.txt")
    run("-r requirements.txt")
    run("generate requirements.txt")
    kept = ["requirements.build.toml", "bundle.tar", "wheels", "verified-requirements.txt", "recipes"]
    # The cache, without what describes the machine that made it.
    with tarfile.open("cache.tar.gz", "w:gz") as archive:
        for file in sorted(Path("cache").rglob("*")):
            if len(file.parts) <= 3 or (
                file.parts[2] in ("ac", "cas")
                and file.is_file()
                and not re.search(rb"/(tmp|usr|home|root|work|opt)\b", file.read_bytes())
            ):
                archive.add(file, recursive=False)
    if release == FIRST:
        kept += ["survey/plan.json"]
    else:
        run("key new sample-key.pem")
        Path("public.pem").write_text(run("key show sample-key.pem --pem"))
        Path("sample-token.txt").write_text(run("serve --data data --new-token"))
        with server("-r", "requirements.txt") as ask:
            write("routes.json", {route: ask(route) for route in ROUTES.split()})
        shutil.make_archive("data", "gztar", base_dir="data")
        kept += ["sample-key.pem", "public.pem", "sample-token.txt", "routes.json", "data.tar.gz", "evidence"]
    write("reports.json", reports(release))
    write("options.json", options(release))
    if "--accept" in read("options.json")["verify"]:
        changed_wheel("--accept", "--reason", "a sample")
        Path("asaman-accepted.toml").rename("accepted.toml")
        kept += ["accepted.toml"]
    for file in [Path("reports.json"), *Path().glob("wheels/*.json")]:
        file.write_text(file.read_text().replace(f":{sys.base_prefix}/bin:", ":/opt/python/bin:", 1))
    for name in [*kept, "cache.tar.gz", "reports.json", "options.json"]:
        (SAMPLES / release / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.move(name, SAMPLES / release / name)


def restore(release):
    """Copies the samples here, with this run's Python and index in the lock."""
    shutil.copytree(SAMPLES / release, ".", dirs_exist_ok=True)
    for archive in Path().glob("*.tar.gz"):
        subprocess.run(["tar", "--no-same-owner", "-xf", archive], check=True)
    for key in Path().glob("*.pem"):
        key.chmod(0o600)
    lock = Path("requirements.build.toml")
    here = f'version = "{sys.version.split()[0]}"\nplatform = "linux-{os.uname().machine}"'
    lock.write_text(re.sub(r'version = ".*"\nplatform = ".*"', here, lock.read_text()))
    for file in [lock, *Path().glob("wheels/*.json"), *Path().glob("recipes/*")]:
        file.write_text(re.sub(r"http://127.0.0.1:\d+", ADDRESS, file.read_text()))
    with tarfile.open(SAMPLES / release / "bundle.tar") as old, tarfile.open("bundle.tar", "w") as new:
        for member in old:
            if member.name == "lock.build.toml":
                new.add(lock, member.name)
            else:
                new.addfile(member, old.extractfile(member))


def cache_and_lock_give_the_same_wheel(_):
    run("-r requirements.txt --locked -o again")
    assert sha256(f"again/{WHEEL}") == sha256(f"wheels/{WHEEL}")


def bundle_gives_the_same_wheel(_):
    run("-r requirements.txt --bundle bundle.tar --store empty -o offline")
    assert sha256(f"offline/{WHEEL}") == sha256(f"wheels/{WHEEL}")


def build_record_and_verified_file_are_read(_):
    run("generate --check requirements.txt")
    run("verify wheels --require match")
    assert "tiny" in run("affected maker==1.0 wheels", code=1)


def recipe_is_followed(_):
    run(f"verify recipes/{WHEEL}.recipe.json --require match")


def reports_keep_their_fields(release):
    old, new = read("reports.json"), reports(release)
    keeps(old, new)
    for name in ("verify", "differs"):
        assert new[name]["schema"] == old[name]["schema"]
        for field in old[name]["wheels"][0].keys() & {"grade", "result"}:
            assert new[name]["wheels"][0][field] == old[name]["wheels"][0][field]


@functools.cache
def refusal(line):
    """Most commands have the same options in several releases."""
    return run(line, code=2)


def options_are_accepted(_):
    for command, names in read("options.json").items():
        values = {**VALUES, "--format": "json"} if command in ("verify", "evidence") else VALUES
        # Some options may be given only once, so short and long names go apart.
        for form in (r"(?<!\S)(-\w)(=?)", r"(--[a-z-]+)(=?)"):
            if words := [f"{name}={values.get(name, 1)}" if takes else name for name, takes in re.findall(form, names)]:
                said = refusal(" ".join([command, ARGUMENTS.get(command, ""), *words, "--the-last"]))
                assert "unknown option '--the-last'" in said, f"{command}: {said}"


def key_and_evidence_are_read(_):
    public = Path("public.pem").read_text()
    assert run("key show sample-key.pem --pem") == public
    key = "".join(public.strip().splitlines()[1:-1])
    Path("trusting").mkdir()
    shutil.copy("requirements.txt", "trusting")
    Path("trusting/asaman.toml").write_text(
        f'[trust]\nquorum = 1\n[[trust.builder]]\nname = "old"\nkey = "{key}"\nevidence = "../evidence"\n'
    )
    run("verify trusting/requirements.txt --no-rebuild --require match")


def database_and_routes_are_served(_):
    with server() as ask:
        assert ask("/api/wheels/SHA")["json"]["result"] == "match"
        # The old result moves to the history, and today's rules check the wheel again.
        assert [old["result"] for old in ask("/api/wheels/SHA/history")["json"]] == ["match"]
        for _ in range(1000):
            if not ask("/api/state")["json"]["waiting"]:
                break
            time.sleep(0.2)
        for route, old in read("routes.json").items():
            new = ask(route)
            assert new["answer"] == old["answer"], f"{route}: {new}"
            keeps({route: old}, {route: new})
        assert "sha256" in ask("/api/queue", "POST", b'{"release": "tiny==1.0"}')["json"]
        assert "no such wheel" in ask("/api/queue/" + "0" * 64, "DELETE")["json"]["error"]
        assert ask("/api/wheels/SHA/again", "POST")["answer"].startswith("204")


def accepted_findings_still_pass(_):
    changed_wheel(code=1)
    shutil.copy("accepted.toml", "asaman-accepted.toml")
    changed_wheel()


def settings_are_read(release):
    Path("set").mkdir()
    shutil.copy("requirements.txt", "set")
    shutil.copy(SAMPLES / f"settings-{release}.toml", "set/asaman.toml")
    run("-r set/requirements.txt -o configured")
    inputs = read(f"configured/{WHEEL}.build.json")["inputs"]
    assert inputs["environment"]["GREETING"] == "hello"


def old_commands_do_their_job(_):
    Path("latin.txt").write_bytes(b"# coding: latin-1\n# caf\xe9\n" + Path("requirements.txt").read_bytes())
    run("-r latin.txt --reuse wheels -o reused")
    assert sha256(f"reused/{WHEEL}") == sha256(f"wheels/{WHEEL}")
    said = run("verify -d published wheels --vary nothing")
    assert "reproducible" in said and "match" in said, said
    run("survey projects.txt -o fresh")
    assert read("fresh/plan.json")["list"] == read(SAMPLES / FIRST / "survey/plan.json")["list"]
    assert [each["name"] for each in read("fresh/survey.json")["skipped"]] == ["maker"]
    assert Path(f"fresh/recipes/{WHEEL}.recipe.json").is_file()
    good, bad = run("debug pep440", stdin='{"op":"version","v":"1.0.RC-1"}\n{\n').splitlines()
    assert json.loads(good) == {"ok": "1.0rc1"} and "error" in json.loads(bad)
    run("debug man man")
    assert r"\-\-upgrade" in Path("man/asaman-lock.1").read_text()
    assert "-s U -l upgrade" in run("completion fish")
    assert not re.search(r"^ +(reproduce|survey|root|debug) ", run("--help-all"), re.MULTILINE)


def root_refuses_a_changed_package(_):
    Path("root.debs").mkdir()
    Path("root.debs/a.deb").write_text("changed")
    write("root.packages.json", {"suite": "bookworm", "packages": [{"name": "a", "filename": "a.deb", "sha256": "0" * 64}]})
    assert "a.deb does not have the hash" in run("root debian bookworm --debs root.debs", code=1)
    assert not Path("root.tar").exists()


def test(release):
    restore(release)
    for each in [
        cache_and_lock_give_the_same_wheel,
        bundle_gives_the_same_wheel,
        build_record_and_verified_file_are_read,
        recipe_is_followed,
        settings_are_read,
        *(
            [old_commands_do_their_job, root_refuses_a_changed_package]
            if release == FIRST
            else [key_and_evidence_are_read, database_and_routes_are_served]
        ),
        reports_keep_their_fields,
        options_are_accepted,
        *([accepted_findings_still_pass] if Path("accepted.toml").exists() else []),
    ]:
        name = f"released: {release}: {each.__name__.replace('_', ' ')}"
        try:
            each(release)
            print("ok", name, flush=True)
        except (AssertionError, OSError, LookupError, ValueError):
            print(traceback.format_exc() + "not ok", name, flush=True)


@contextlib.contextmanager
def project():
    """Works in a new folder with the inputs that all releases get."""
    with tempfile.TemporaryDirectory(prefix="asaman-released.") as folder:
        os.chdir(folder)
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        shutil.copytree(SAMPLES / "index", "published")
        shutil.copytree(SAMPLES / "changed", "changed")
        Path("requirements.txt").write_text(f"tiny==1.0 --hash=sha256:{sha256(SDIST)}\n")
        Path("projects.txt").write_text("tiny\nmaker  # has no source\n")
        yield
        os.chdir(CHECKOUT)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="?", type=Path, default=CHECKOUT)
    parser.add_argument("--record")
    arguments = parser.parse_args()
    PROGRAMS = arguments.programs.resolve()
    run("--version")  # a first start needs the real index
    index = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Index)
    threading.Thread(target=index.serve_forever, daemon=True).start()
    ADDRESS = f"http://127.0.0.1:{index.server_port}"
    for variable in [name for name in os.environ if re.match(r"(?i)PIP_|UV_|.*_PROXY", name)]:
        del os.environ[variable]
    os.environ.update(PIP_CONFIG_FILE=os.devnull, PIP_INDEX_URL=f"{ADDRESS}/simple/", ASAMAN_KEY_PASSPHRASE="only a sample")
    os.umask(0o022)
    if arguments.record:
        with project():
            record(arguments.record)
    else:
        for sample in sorted(SAMPLES.glob("*/reports.json")):
            with project():
                test(sample.parent.name)
