"""The questions of --accept on a terminal, and an index that is asked again on later days."""

import json
import pty

import pytest
from harness.index import JSON_PAGE
from harness.project import wrapped_text
from verify.quick_releases import release

DECISIONS = "asaman-accepted.toml"
VERIFY = 'asaman verify --quick --index-url "$PIP_INDEX_URL" --cache-dir cache'


def answer(project, typed, *expected, code=0):
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb", buffering=0) as keys, open(terminal, "rb") as stdin:
        keys.write(typed.encode())
        return project.run(f"{VERIFY} --accept", *expected, code=code, stdin=stdin)


def verify_after(time):
    return f"FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 PIP_RETRIES=0 faketime -m -f +{time} {VERIFY}"


def down(request):
    return request.send(status=502)


def test_without_a_terminal_accepting_needs_a_reason(project, index):
    project.write({"requirements.txt": index.publish(release("starter", added={"start.pth": "import starter\n"}))})
    project.run(f"{VERIFY} --accept", "--reason", code=2)
    assert not (project / DECISIONS).exists()


def test_a_skipped_package_still_fails_and_a_pattern_holds_for_the_next_release(project, index):
    starter = index.publish(release("starter", added={"start.pth": "import starter\n"}))
    project.write({"requirements.txt": index.publish(release("bundle", "1.0", {"bundle/static/a1.js": "one()\n"})) + starter})
    first, second, *_ = answer(project, "s\nl\np\n\nbuilt by npm\n", "1 | one()", "ANY content", code=1).split("[q]uit?")
    assert "| import starter" in first and "[p]attern" not in first, "what starts with Python comes first, and gets no pattern"
    assert "[p]attern" in second
    assert 'paths = "bundle/static/*.js"' in project.read(DECISIONS)
    assert "starter" not in project.read(DECISIONS)
    answer(project, "a\nonly an import\n")
    project.write({"requirements.txt": index.publish(release("bundle", "1.1", {"bundle/static/b2.js": "two()\n"})) + starter})
    project.run(VERIFY, "2 findings of 2 packages, with 1 pattern")


def test_one_reason_can_hold_for_all_of_a_kind(project, index):
    project.write({"requirements.txt": "".join(index.publish(release(name, added={f"{name}/old.py": f"{name} = 1\n"})) for name in "abc")})
    answer(project, "a\nread\nk\nleft over\n", "(2 of 3) b", "| c = 1")
    assert project.read(DECISIONS).count("left over") == 2


@pytest.mark.faketime
def test_later_days_bring_the_news_of_the_index(project, index):
    project.write({"requirements.txt": index.publish(release("plain"))}).run(VERIFY)
    index.statuses.clear()
    project.run(verify_after("1d"))
    assert index.statuses == [304], "one conditional request confirms the release"
    index.answer = down
    project.run(verify_after("4d"), "3 days old")
    index.answer = lambda request: request.send_with_etag(index.page("plain", yanked="broken import"), JSON_PAGE)
    project.run(verify_after("5d"), "yanked: plain-1.0-py3-none-any.whl (broken import)")

    # A quarantined release cannot be accepted, and does not pass again when the index is down.
    quarantined = {"files": [], "project-status": {"status": "quarantined", "reason": "malware"}}
    index.answer = lambda request: request.send_with_etag(json.dumps(quarantined).encode(), JSON_PAGE)
    project.run(verify_after("6d") + " --accept --reason x", wrapped_text("quarantined by the index as unsafe (malware)"), code=1)
    assert not (project / DECISIONS).exists()
    index.answer = down
    project.run(verify_after("7d"), code=1)


@pytest.mark.faketime
def test_the_answer_for_a_pin_without_hashes_is_kept_for_some_minutes(project, index):
    """An index on this machine is asked each time. So the server stands in for another host, as its proxy."""

    def proxy(request):
        return request.send_with_etag(index.page("loose"), JSON_PAGE) if request.name == "loose" else request.send_with_etag(index.files[f"files/{request.name}"])

    index.answer = proxy
    project.env |= {"PIP_INDEX_URL": "http://index.invalid/simple/", "PIP_PROXY": index.root, "PIP_TRUSTED_HOST": "index.invalid"}
    index.publish(release("loose"))
    project.write({"requirements.txt": "loose==1.0\n"}).run(VERIFY)
    index.publish(release("loose", added={"loose/marker.py": "MARKER = 1\n"}))
    index.request_counts.clear()
    project.run(VERIFY)
    assert not index.request_counts
    project.run(verify_after("14m"), "marker.py", code=1)
