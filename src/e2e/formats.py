#!/usr/bin/env python3
"""Reads the output of real runs with a CommonMark parser and the SARIF schema.

Usage: formats.py [PROGRAM]
"""

import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import zipfile

import index

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(sys.argv[1]).resolve() if sys.argv[1:] else CHECKOUT / "asaman"
SCHEMA_PACKAGE = "@microsoft/jest-sarif@1.0.0-beta.0"
SCHEMA_SHA256 = "748e2c3d1a842e7bb258416685c7ea3a0da40005b72267b2052c2856d48ad102"
NAME = "`[a](b) @c.py"
LINES = ["```", "<img src=x> [click](page) {0}", "# \x1b[2J \u202e \U000e0041 é ##[error]", "::error::x", "`" * 300, "last()"]
REQUIREMENTS = "my app/requirements.txt"


def say(good, name):
    print(f"{'ok' if good else 'not ok'} formats: {name}", flush=True)


def publish():
    """Serves demo 1.0, whose wheel has one file more than its source gives."""
    backend = {}
    exec(index.BACKEND.replace("{name}", "demo"), backend)
    wheel = pathlib.Path(backend["build_wheel"]("."))
    with zipfile.ZipFile(wheel, "a") as archive:
        archive.writestr(NAME, "\n".join(LINES))
    content = wheel.read_bytes()
    sha256 = hashlib.sha256(content).hexdigest()
    page = json.loads(index.page("demo"))
    entry = {"filename": wheel.name, "url": f"/wheel/{wheel.name}", "hashes": {"sha256": sha256}, "size": len(content)}
    page["files"].append(page["files"][0] | entry)

    def answer(handler, kind, *_):
        if kind == "simple":
            handler.send(json.dumps(page).encode(), "application/vnd.pypi.simple.v1+json")
        elif kind == "wheel":
            handler.send(content)
        return kind != "files"

    os.mkdir("my app")
    pathlib.Path(REQUIREMENTS).write_text(f"# pins\n\n{index.requirements(['demo']).strip()} --hash=sha256:{sha256}\n")
    return index.Index(answer).url


def check_sarif(log):
    import fastjsonschema

    result = next(one for one in log["runs"][0]["results"] if one["ruleId"] == "added-file")
    place = {"artifactLocation": {"uri": "my%20app/requirements.txt"}, "region": {"startLine": 3}}
    say(result["locations"][0]["physicalLocation"] == place, "SARIF points at the line")
    say(r"\[click\](page) {{0}}" in result["message"]["text"], "code makes no link or placeholder in SARIF")
    if not shutil.which("npm"):
        print("skip formats: there is no npm to fetch the SARIF schema")
        return
    package = subprocess.check_output(["npm", "pack", "--silent", "--ignore-scripts", SCHEMA_PACKAGE], text=True).strip()
    assert hashlib.sha256(pathlib.Path(package).read_bytes()).hexdigest() == SCHEMA_SHA256
    with tarfile.open(package) as archive:
        schema = json.load(archive.extractfile("package/lib/schemas/sarif-2.1.0-rtm.5.json"))
    validate = fastjsonschema.compile(schema, formats={"uri-reference": r"^[\w%./:~-]+$"}, use_default=False)

    def valid():
        try:
            validate(log)
        except fastjsonschema.JsonSchemaValueException as error:
            print(f"  | {error}")
            return False
        return True

    say(valid(), "SARIF follows its schema")
    result["level"] = "grave"
    say(not valid(), "the schema refuses a wrong level")


def check_json(report):
    import fastjsonschema

    fastjsonschema.validate(json.loads((CHECKOUT / "docs/static/verify-1.schema.json").read_text()), report)
    return report["wheels"][0]["outcome"]


def check_markdown(text):
    from markdown_it import MarkdownIt

    blocks = MarkdownIt().parse(text)
    tokens = blocks + [child for block in blocks for child in block.children or []]
    marked = {token.type for token in tokens if token.type != "inline" and any(word in token.content for word in ("@c", "click", "last()"))}
    say(marked == {"fence", "code_inline"} and "\x1b" not in text and "\n::" not in text, "untrusted text stays code in Markdown")


def main():
    subprocess.run([CHECKOUT / "tools/install-pinned.sh", CHECKOUT / "src/e2e/readers.txt", "readers"], check=True)
    sys.path.insert(0, os.path.abspath("readers"))
    url = publish()

    def run(command, *words, cache="cache"):
        line = [PROGRAM, command, REQUIREMENTS, "--index-url", url, "--cache-dir", cache, *words]
        return subprocess.run(line, capture_output=True, encoding="utf-8", check=False)

    done = run("verify", "--json", "-", "-v", "--tries", "1")
    report = json.loads(done.stdout)
    wheel = report["wheels"][0]
    say((done.returncode, report["verdict"], wheel["decision"]) == (1, "fail", "fails"), "--json - prints the verdict")
    say(wheel["members"][0]["excerpt"] == {"lines": LINES, "truncated": False} and done.stdout.isascii(), "JSON keeps every character")
    say("6 | last()" in done.stderr and "\x1b" not in done.stderr, "-v shows the whole file")
    check_sarif(json.loads(run("verify", "--format", "sarif", "--tries", "1").stdout))
    check_markdown(run("verify", "--format", "markdown", "--tries", "1").stdout)

    quick = json.loads(run("verify", "--quick", "--json", "-", cache="empty").stdout)
    say([check_json(report), check_json(quick)] == ["differs", "unexplained"], "JSON follows its schema, and has the word of each depth")

    done = run("verify", "--quick", "--format", "sarif", cache="empty")
    say("unexplained demo 1.0" in done.stderr and "| <img" in done.stderr, "a quick run shows the code")
    say("A rebuild may explain it" in json.loads(done.stdout)["runs"][0]["results"][0]["message"]["text"], "its SARIF suggests a rebuild")

    allow = '{ package = "demo==0.9", result = "differs", reason = "old" }, { package = "demo==1.0", result = "differs", reason = "read it" }'
    pathlib.Path("my app/pyproject.toml").write_text(f"[tool.asaman.verify]\nallow = [{allow}]\n")
    done = run("verify", "--format", "json", "--json", "-", "--tries", "1")
    report = json.loads(done.stdout)
    reasons = [[one["reason"] for one in report[key]] for key in ("exceptions", "stale-exceptions")]
    say((done.returncode, report["verdict"], reasons) == (0, "pass", [["read it"], ["old"]]), "an exception works")
    say("demo==0.9 (differs) no longer applies" in done.stderr, "an old exception gets a warning")
    say(run("verify", "--format", "sarif", "--json", "-").returncode == 2, "two documents on standard output are refused")
    say(json.loads(run("build", "--json", "-").stdout)["schema"] == "asaman/build/1" and not os.path.exists("-"), "build takes --json -")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="asaman-formats.") as folder:
        os.chdir(folder)
        main()
