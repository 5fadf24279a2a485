"""A headless Chromium. Its DevTools protocol is JSON on two pipes, with a zero byte after each message."""

import json
from subprocess import PIPE

import pytest

from harness import needs
from harness.project import wait_for

SIZES = {"phone": (390, 844), "desktop": (1280, 800)}
OPTIONS = """--headless=new --no-sandbox --disable-gpu --no-first-run --hide-scrollbars --disable-background-networking \
    --host-resolver-rules='MAP * ~NOTFOUND' --user-data-dir=profile --remote-debugging-pipe"""


@pytest.fixture(scope="module")
def browser(workspace):
    find, _ = needs.MARKERS["chromium"]
    with workspace.at(TMPDIR=workspace).start(f'"$({find})" {OPTIONS} about:blank 3<&0 4>&1 &> chromium.log', stdin=PIPE, stdout=PIPE) as process:
        yield process


class Complaints(Exception):
    """The errors and warnings of the browser's console."""


class Tab:
    """A `with` block fails at its end if the browser complained about a page."""

    def __init__(self, browser):
        self.browser, self.session, self.complaints, self.loaded = browser, {}, [], False
        self.target = self.do("Target.createTarget", url="about:blank")
        self.session = self.do("Target.attachToTarget", flatten=True, **self.target)
        for domain in ("Page", "Runtime", "Log"):
            self.do(f"{domain}.enable")
        self.size(*SIZES["desktop"])

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        self.session = {}
        self.do("Target.closeTarget", **self.target)
        if self.complaints and not failure:
            raise Complaints(self.complaints)

    def receive(self):
        text = bytearray()
        while (byte := self.browser.stdout.read(1)) != b"\0":
            assert byte, "the browser ended; see chromium.log"
            text += byte
        message = json.loads(text)
        event, details = message.get("method"), message.get("params")
        self.loaded |= event == "Page.loadEventFired"
        if (event == "Runtime.exceptionThrown"
                or event == "Runtime.consoleAPICalled" and details["type"] in ("error", "assert")
                or event == "Log.entryAdded" and details["entry"]["level"] in ("error", "warning")):
            self.complaints.append(details)
        return message

    def do(self, method, **parameters):
        self.browser.stdin.write(json.dumps({"id": 1, "method": method, "params": parameters} | self.session).encode() + b"\0")
        self.browser.stdin.flush()
        answer = next(message for message in iter(self.receive, None) if "id" in message)
        assert "error" not in answer, f"{method}: {answer}"
        return answer["result"]

    def open(self, file, anchor=""):
        """A change of the anchor alone would load nothing, so an empty page comes between."""
        for address in ["about:blank", f"{file.as_uri()}#{anchor}"] if anchor else [file.as_uri()]:
            self.loaded = False
            self.do("Page.navigate", url=address)
            while not self.loaded:
                self.receive()

    def ask(self, expression):
        """The value of an expression in the page. As in the console, $ finds one element and $$ all."""
        answer = self.do("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True, includeCommandLineAPI=True)
        assert "exceptionDetails" not in answer, answer
        return answer["result"].get("value")

    def wait_for(self, expression):
        return wait_for(lambda: self.ask(expression), 60)

    def size(self, width, height):
        self.do("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)

    def press_enter(self):
        for kind, text in (("keyDown", "\r"), ("keyUp", "")):
            self.do("Input.dispatchKeyEvent", type=kind, key="Enter", code="Enter", windowsVirtualKeyCode=13, text=text)
