"""Fills asaman's HTML template with any JSON report, as `report/HtmlReportFormatter.java` does, so that tests can show edited reports."""

import base64
import hashlib
import re

from harness import CHECKOUT

RESOURCES = CHECKOUT / "src/main/resources/org/asaman"
STYLES = ("evidence/base.css", "report/page.css")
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
    rules = resource("report/rules.json")
    script = f'"use strict";\nconst RULES = {rules};\n' + "\n".join(resource(f"report/{name}") for name in SCRIPTS)
    data = re.sub(r"[^\x00-~]|[<>&]", json_escape, report)
    return resource("report/page.html") % (policy_hash(style), policy_hash(script), "none", style, data, script)
