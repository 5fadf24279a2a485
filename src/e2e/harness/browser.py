"""Controls a headless Chromium through the DevTools protocol: JSON messages on two pipes, each terminated by a zero byte."""

import json
from subprocess import PIPE

import pytest

from harness import needs
from harness.project import wait_for

WINDOW_SIZES = {"phone": (390, 844), "desktop": (1280, 800)}
CHROMIUM_OPTIONS = """--headless=new --no-sandbox --disable-gpu --no-first-run --hide-scrollbars --disable-background-networking \
    --host-resolver-rules='MAP * ~NOTFOUND' --user-data-dir=profile --remote-debugging-pipe"""


@pytest.fixture(scope="module")
def browser(workspace):
    find_command, _ = needs.MARKERS["chromium"]
    with workspace.at(TMPDIR=workspace).start(
        f'"$({find_command})" {CHROMIUM_OPTIONS} about:blank 3<&0 4>&1 &> chromium.log', stdin=PIPE, stdout=PIPE
    ) as process:
        yield process


class BrowserConsoleError(Exception):
    """Raised when a page logged errors or warnings to the browser's console."""


class Tab:
    """A browser tab. Leaving its `with` block closes the tab, and raises BrowserConsoleError if a page logged an error or a warning."""

    def __init__(self, browser):
        self.browser, self.session, self.console_errors, self.loaded = browser, {}, [], False
        self.target = self.send_command("Target.createTarget", url="about:blank")
        self.session = self.send_command("Target.attachToTarget", flatten=True, **self.target)
        for domain in ("Page", "Runtime", "Log"):
            self.send_command(f"{domain}.enable")
        self.resize_window(*WINDOW_SIZES["desktop"])

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        self.session = {}
        self.send_command("Target.closeTarget", **self.target)
        if self.console_errors and not failure:
            raise BrowserConsoleError(self.console_errors)

    def read_message(self):
        """Returns the next DevTools message, and records page loads and console errors."""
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
            self.console_errors.append(details)
        return message

    def send_command(self, method, **parameters):
        """Sends a DevTools command, and returns its result."""
        self.browser.stdin.write(json.dumps({"id": 1, "method": method, "params": parameters} | self.session).encode() + b"\0")
        self.browser.stdin.flush()
        response = next(message for message in iter(self.read_message, None) if "id" in message)
        assert "error" not in response, f"{method}: {response}"
        return response["result"]

    def open_file(self, file, anchor=""):
        """Opens a local file in the tab, and waits until the page has loaded.

        If `anchor` is given, the tab first visits about:blank, because a navigation that changes only the #anchor fires no load event.
        """
        for url in ["about:blank", f"{file.as_uri()}#{anchor}"] if anchor else [file.as_uri()]:
            self.loaded = False
            self.send_command("Page.navigate", url=url)
            while not self.loaded:
                self.read_message()

    def evaluate(self, expression):
        """Evaluates JavaScript in the page, and returns the value. As in the browser's console, `$` selects one element and `$$` selects all."""
        response = self.send_command("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True, includeCommandLineAPI=True)
        assert "exceptionDetails" not in response, response
        return response["result"].get("value")

    def wait_until_truthy(self, expression):
        return wait_for(lambda: self.evaluate(expression), 60)

    def resize_window(self, width, height):
        self.send_command("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)

    def press_enter(self):
        for kind, text in (("keyDown", "\r"), ("keyUp", "")):
            self.send_command("Input.dispatchKeyEvent", type=kind, key="Enter", code="Enter", windowsVirtualKeyCode=13, text=text)
