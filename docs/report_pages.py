"""A Sphinx extension that makes a page of each JSON report in docs/reports.

It fills asaman's own template as `report/HtmlReportFormatter.java` does, so the site needs no Java.
`./check report` tests that both give the same page.
"""

import base64
import hashlib
import re
from pathlib import Path
from typing import Any

DOCS = Path(__file__).resolve().parent
RESOURCES = DOCS.parent / "src/main/resources/org/asaman"
STYLES = ("proof/evidence/base.css", "apps/report/page.css")
SCRIPTS = ("words.js", "elements.js", "stress.js", "verify.js", "page.js")


def resource(path: str) -> str:
    return (RESOURCES / path).read_text(encoding="utf-8")


def policy_hash(text: str) -> str:
    return "sha256-" + base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()


def json_escape(character: re.Match[str]) -> str:
    return "".join("\\u" + unit for unit in character[0].encode("utf-16-be").hex(" ", 2).split())


def render(report: str) -> str:
    """Return the page that `--html` writes for the text of a JSON report."""
    style = "".join(map(resource, STYLES))
    rules = resource("apps/report/rules.json")
    script = f'"use strict";\nconst RULES = {rules};\n' + "\n".join(resource(f"apps/report/{name}") for name in SCRIPTS)
    data = re.sub(r"[^\x00-~]|[<>&]", json_escape, report)
    return resource("apps/report/page.html") % (policy_hash(style), policy_hash(script), "none", style, data, script)


def write_pages(app: Any, problem: Exception | None) -> None:
    if problem is not None:
        return
    folder = Path(app.outdir, "reports")
    folder.mkdir(exist_ok=True)
    for file in (DOCS / "reports").glob("*.json"):
        report = file.read_text(encoding="utf-8")
        (folder / file.name).write_text(report, encoding="utf-8")
        (folder / f"{file.stem}.html").write_text(render(report), encoding="utf-8")


def setup(app: Any) -> None:
    app.connect("build-finished", write_pages)
