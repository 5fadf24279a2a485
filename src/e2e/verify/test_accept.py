"""Tests how `asaman verify --accept` prompts the user about problems, and when cached index pages expire."""

import json
import pty

import pytest
from harness.index import JSON_PAGE
from harness.project import wrapped_text
from verify.quick_releases import make_sdist_and_wheel

ACCEPTED_FINDINGS_FILE = "asaman-accepted.toml"
QUICK_VERIFY = 'asaman verify --quick --index-url "$PIP_INDEX_URL" --cache-dir cache'


def run_verify_accept_in_terminal(project, keystrokes, *expected, code=0):
    """Runs `asaman verify --accept` on a pseudo-terminal, and answers the prompts with `keystrokes`."""
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb", buffering=0) as keys, open(terminal, "rb") as stdin:
        keys.write(keystrokes.encode())
        return project.run(f"{QUICK_VERIFY} --accept", *expected, code=code, stdin=stdin)


def make_verify_command_with_future_clock(offset):
    """Returns a command that runs `asaman verify --quick` with the clock advanced by `offset`, such as "1d"."""
    return f"FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 PIP_RETRIES=0 faketime -m -f +{offset} {QUICK_VERIFY}"


def respond_with_bad_gateway(request):
    return request.send(status=502)


def test_verify_accept_requires_reason_option_if_stdin_is_not_a_terminal(project, index):
    project.write({"requirements.txt": index.publish(make_sdist_and_wheel("starter", extra_wheel_files={"start.pth": "import starter\n"}))})
    project.run(f"{QUICK_VERIFY} --accept", "--reason", code=2)
    assert not (project / ACCEPTED_FINDINGS_FILE).exists()


def test_verify_applies_accepted_file_pattern_to_next_package_version(project, index):
    starter_pin = index.publish(make_sdist_and_wheel("starter", extra_wheel_files={"start.pth": "import starter\n"}))
    project.write({"requirements.txt": index.publish(make_sdist_and_wheel("bundle", "1.0", {"bundle/static/a1.js": "one()\n"})) + starter_pin})
    first_prompt, second_prompt, *_ = run_verify_accept_in_terminal(
        project, "s\nl\np\n\nbuilt by npm\n", "1 | one()", "ANY content", code=1
    ).split("[q]uit?")
    assert "| import starter" in first_prompt and "[p]attern" not in first_prompt, "what starts with Python comes first, and gets no pattern"
    assert "[p]attern" in second_prompt
    assert 'paths = "bundle/static/*.js"' in project.read(ACCEPTED_FINDINGS_FILE)
    assert "starter" not in project.read(ACCEPTED_FINDINGS_FILE)
    run_verify_accept_in_terminal(project, "a\nonly an import\n")
    project.write({"requirements.txt": index.publish(make_sdist_and_wheel("bundle", "1.1", {"bundle/static/b2.js": "two()\n"})) + starter_pin})
    project.run(QUICK_VERIFY, "2 findings of 2 packages, with 1 pattern")


def test_verify_accept_can_apply_one_typed_reason_to_all_similar_problems(project, index):
    project.write({
        "requirements.txt": "".join(
            index.publish(make_sdist_and_wheel(name, extra_wheel_files={f"{name}/old.py": f"{name} = 1\n"})) for name in "abc"
        )
    })
    run_verify_accept_in_terminal(project, "a\nread\nk\nleft over\n", "(2 of 3) b", "| c = 1")
    assert project.read(ACCEPTED_FINDINGS_FILE).count("left over") == 2


@pytest.mark.faketime
def test_verify_detects_yanked_or_quarantined_package_after_cache_expires(project, index):
    project.write({"requirements.txt": index.publish(make_sdist_and_wheel("plain"))}).run(QUICK_VERIFY)
    index.statuses.clear()
    project.run(make_verify_command_with_future_clock("1d"))
    assert index.statuses == [304], "one conditional request confirms the release"
    index.answer = respond_with_bad_gateway
    project.run(make_verify_command_with_future_clock("4d"), "3 days old")
    index.answer = lambda request: request.send_with_etag(index.render_json_page("plain", yanked="broken import"), JSON_PAGE)
    project.run(make_verify_command_with_future_clock("5d"), "yanked: plain-1.0-py3-none-any.whl (broken import)")

    # The index now quarantines the package as malware. Verification must fail even with --accept, and keep failing when the index goes down.
    quarantined = {"files": [], "project-status": {"status": "quarantined", "reason": "malware"}}
    index.answer = lambda request: request.send_with_etag(json.dumps(quarantined).encode(), JSON_PAGE)
    project.run(
        make_verify_command_with_future_clock("6d") + " --accept --reason x", wrapped_text("quarantined by the index as unsafe (malware)"), code=1
    )
    assert not (project / ACCEPTED_FINDINGS_FILE).exists()
    index.answer = respond_with_bad_gateway
    project.run(make_verify_command_with_future_clock("7d"), code=1)


@pytest.mark.faketime
def test_cached_index_page_expires_within_minutes_if_requirement_has_no_hash(project, index):
    """asaman never caches pages of an index on localhost, so this test uses a made-up host name and serves it through a local proxy."""

    def respond_as_proxy(request):
        return (
            request.send_with_etag(index.render_json_page("loose"), JSON_PAGE)
            if request.name == "loose"
            else request.send_with_etag(index.files[f"files/{request.name}"])
        )

    index.answer = respond_as_proxy
    project.env |= {"PIP_INDEX_URL": "http://index.invalid/simple/", "PIP_PROXY": index.root, "PIP_TRUSTED_HOST": "index.invalid"}
    index.publish(make_sdist_and_wheel("loose"))
    project.write({"requirements.txt": "loose==1.0\n"}).run(QUICK_VERIFY)
    index.publish(make_sdist_and_wheel("loose", extra_wheel_files={"loose/marker.py": "MARKER = 1\n"}))
    index.request_counts.clear()
    project.run(QUICK_VERIFY)
    assert not index.request_counts
    project.run(make_verify_command_with_future_clock("14m"), "marker.py", code=1)
