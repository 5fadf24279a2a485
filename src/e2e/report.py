#!/usr/bin/env python3
"""A page of verdicts in a real browser: it keeps its own policy, fits a phone, sorts, and shows single packages.

Usage: report.py [PAGE.html [SCREENSHOT_DIR]]
"""

import base64
import contextlib
import json
import os
import pathlib
import runpy
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import time
import zipfile

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
SIZES = {"desktop": (1280, 800), "phone": (390, 844)}


def report(good, name):
    print(f"{'ok' if good else 'not ok'} report: {name}", flush=True)


def browser():
    return next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)


def make_verdicts(folder):
    """A page of this checkout's own: a real package verified."""
    page = folder / "verdicts.html"
    requirements = folder / "requirements.txt"
    requirements.write_text(
        "six==1.16.0 --hash=sha256:1e61c37477a1626458e36f7b1d82aa5c9b094fa4802892072e49de9c60c4c926\n"
        "docopt==0.6.2 --hash=sha256:49b3a825280bd66b3aa83585ef59c4a8c82f2c8a522dbe754a8bc8d08c85c491\n"
    )
    subprocess.run(
        [CHECKOUT / "asaman", "stress", "-r", requirements, "--naked", "--html", page, "--store", folder / "store",
         "--quiet"],
        check=True,
    )
    return page


def make_verification(folder):
    """The page of published wheels that match, and of a release without a pure wheel."""
    page = folder / "verification.html"
    subprocess.run(
        [CHECKOUT / "asaman", "verify", "idna==3.10", "six==1.16.0", "markupsafe==2.0.0", "--wheels", "pure", "--html", page,
         "--store", folder / "store", "--quiet"],
        check=True,
    )
    return page


def make_comparison(folder):
    """Two wheels compared whose records name different compilers; gives the page."""
    subprocess.run(
        [CHECKOUT / "asaman", "-r", folder / "requirements.txt", "-o", folder / "wheels", "--store", folder / "store",
         "--quiet"],
        check=True,
    )
    record = json.loads(next((folder / "wheels").glob("six-*.build.json")).read_text())
    for side, gcc in (("left", 12), ("right", 13)):
        wheel = folder / side / "demo-1.0-py3-none-any.whl"
        wheel.parent.mkdir()
        with zipfile.ZipFile(wheel, "w") as archive:
            archive.writestr(zipfile.ZipInfo("demo.py"), f"VERSION = 'gcc {gcc}'\n")
        record["inputs"]["toolchain"] = [f"cc: gcc {gcc}"]
        wheel.with_name(f"{wheel.name}.build.json").write_text(json.dumps(record))
    page = folder / "comparison.html"
    subprocess.run([CHECKOUT / "asaman", "diff", *sorted(folder.glob("*/demo-*.whl")), "--html", page], stdout=subprocess.DEVNULL)
    return page


class Tab:
    """A tab over the DevTools protocol: JSON in text frames of a WebSocket."""

    def __init__(self, port, path):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=30)
        self.stream = self.socket.makefile("rb")
        key = base64.b64encode(os.urandom(16)).decode()
        self.socket.sendall((f"GET {path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nUpgrade: websocket\r\n"
                             f"Connection: Upgrade\r\nSec-WebSocket-Key: {key}\r\n"
                             "Sec-WebSocket-Version: 13\r\n\r\n").encode())
        if b" 101 " not in self.stream.readline():
            raise OSError("no WebSocket")
        while self.stream.readline().strip():
            pass
        self.number, self.complaints, self.seen = 0, [], []

    def send(self, text):
        data, mask = text.encode(), os.urandom(4)
        size = bytes([0x80 | len(data)]) if len(data) < 126 else struct.pack("!BH", 0x80 | 126, len(data))
        self.socket.sendall(b"\x81" + size + mask + bytes(b ^ mask[i % 4] for i, b in enumerate(data)))

    def receive(self):
        whole, last = b"", False
        while not last:
            first, size = self.stream.read(2)
            if size >= 126:
                size = int.from_bytes(self.stream.read(2 if size == 126 else 8), "big")
            data, last = self.stream.read(size), bool(first & 0x80)
            if first & 0x0F in (0, 1):
                whole += data
            else:
                last = False
        message = json.loads(whole)
        self.seen.append(message.get("method"))
        parameters = message.get("params", {})
        if message.get("method") == "Runtime.exceptionThrown":
            self.complaints.append(str(parameters["exceptionDetails"]))
        elif message.get("method") == "Runtime.consoleAPICalled" and parameters["type"] in ("error", "assert"):
            self.complaints.append(str(parameters["args"]))
        elif message.get("method") == "Log.entryAdded" and parameters["entry"]["level"] in ("error", "warning"):
            self.complaints.append(parameters["entry"]["text"])
        return message

    def do(self, method, **parameters):
        self.number += 1
        self.send(json.dumps({"id": self.number, "method": method, "params": parameters}))
        while True:
            message = self.receive()
            if message.get("id") == self.number:
                if "error" in message:
                    raise AssertionError(f"{method}: {message['error']}")
                return message["result"]

    def open(self, address):
        self.seen.clear()
        self.do("Page.navigate", url=address)
        while "Page.loadEventFired" not in self.seen:
            self.receive()

    def ask(self, expression):
        """The value of an expression in the page."""
        answer = self.do("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in answer:
            raise AssertionError(str(answer["exceptionDetails"]))
        return answer["result"].get("value")

    def await_true(self, expression):
        end = time.monotonic() + 10
        while not self.ask(expression) and time.monotonic() < end:
            time.sleep(0.05)
        return self.ask(expression)

    def size(self, width, height):
        self.do("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1,
                mobile=width < 600)

    def colours(self, scheme):
        self.do("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def press(self, key):
        for kind in ("keyDown", "keyUp"):
            self.do("Input.dispatchKeyEvent", type=kind, key=key, code=key, windowsVirtualKeyCode=13,
                    **({"text": "\r"} if kind == "keyDown" else {}))

    def picture(self, file):
        data = self.do("Page.captureScreenshot", format="png")
        file.write_bytes(base64.b64decode(data["data"]))


@contextlib.contextmanager
def tab(program):
    """A headless browser that is gone at the end."""
    with tempfile.TemporaryDirectory(prefix="asaman-report.", ignore_cleanup_errors=True) as profile:
        process = subprocess.Popen(
            [program, "--headless=new", "--no-sandbox", "--disable-gpu", "--no-first-run", "--hide-scrollbars",
             "--disable-background-networking",
             f"--user-data-dir={profile}", "--remote-debugging-port=0", "about:blank"],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            port_file = pathlib.Path(profile, "DevToolsActivePort")
            end = time.monotonic() + 60
            while not (port_file.exists() and port_file.read_text().count("\n") >= 1):
                if process.poll() is not None or time.monotonic() > end:
                    raise OSError("the browser did not start")
                time.sleep(0.05)
            port, path = port_file.read_text().split()[:2]
            whole = Tab(int(port), path)
            target = whole.do("Target.createTarget", url="about:blank")["targetId"]
            page = Tab(int(port), f"/devtools/page/{target}")
            for domain in ("Page", "Runtime", "Log"):
                page.do(f"{domain}.enable")
            yield page
            with contextlib.suppress(OSError, ValueError):
                whole.do("Browser.close")
                process.wait(30)
        finally:
            process.kill()
            process.wait()


def check_fit(page, pictures, name):
    for device, size in SIZES.items():
        page.size(*size)
        width = page.ask("document.documentElement.scrollWidth")
        report(width <= size[0], f"{name} fits a {device} ({width} of {size[0]} pixels)")
        for scheme in ("light", "dark") if pictures else ():
            page.colours(scheme)
            page.picture(pictures / f"{name}-{device}-{scheme}.png")
    page.size(*SIZES["desktop"])
    page.colours("light")


def check_table(page):
    column = "[...document.querySelectorAll('#packages tbody .time')].map(cell => cell.dataset.value * 1)"
    header = "document.querySelector('#packages thead .time')"
    page.ask(f"{header}.querySelector('button').click()")
    times = page.ask(column)
    report(times == sorted(times) and page.ask(f"{header}.ariaSort") == "ascending", "a click on a header sorts")
    page.ask(f"{header}.querySelector('button').focus()")
    page.press("Enter")
    report(page.ask(column) == times[::-1] and page.ask(f"{header}.ariaSort") == "descending",
           "Enter on the header sorts the other way")
    shown = "[...document.querySelectorAll('#packages tbody tr')].filter(row => row.checkVisibility()).length"
    chip = "document.querySelectorAll('.controls button')[1]"
    page.ask(f"{chip}.click()")
    report(page.ask(shown) == int(page.ask(f"{chip}.querySelector('.count').textContent")), "a chip filters the rows")
    page.ask("document.querySelector('.controls button').click()")
    search = ("(text => { const input = document.querySelector('input'); input.value = text; "
              "input.dispatchEvent(new Event('input')); })")
    page.ask(f"{search}('no such package')")
    report(page.ask(shown) == 0 and page.ask("document.querySelector('.status').textContent").startswith("0 of "),
           "a filter that nothing fits says so")
    page.ask(f"{search}('')")


def check_packages(page, address, pictures):
    anchors = page.ask("[...document.querySelectorAll('#packages tbody a')].map(link => link.hash.slice(1))")
    page.ask("[...document.querySelectorAll('#packages tbody a')].at(-1).click()")
    only = ("(shown => shown.length === 1 && shown[0].id === location.hash.slice(1) && "
            "!document.querySelector('#overview').checkVisibility())([...document.querySelectorAll('.package')])")
    report(page.await_true(only), "a link in the table shows the package alone")
    page.ask("history.back()")
    report(page.await_true("document.querySelector('#overview').checkVisibility()"), "going back shows the table")
    worst = page.ask("document.querySelector('tr[data-result=different] a')?.hash.slice(1)") or anchors[0]
    for anchor in dict.fromkeys((worst, anchors[0], anchors[-1])):
        page.open("about:blank")
        page.open(f"{address}#{anchor}")
        report(page.await_true(only), f"#{anchor} opens the package")
        check_fit(page, pictures, anchor[:40])


def check_without_script(page, address):
    page.do("Emulation.setScriptExecutionDisabled", value=True)
    page.open("about:blank")
    page.open(address)
    text = page.ask("document.body.innerText")
    report("needs JavaScript" in text and '"schema"' in text, "without the script the page says so and shows its data")
    page.do("Emulation.setScriptExecutionDisabled", value=False)


class Filled:
    """Other data in a page that the program wrote."""

    def __init__(self, page, template, file):
        self.page, self.file = page, file
        self.start, rest = template.read_text().split('id="data">')
        self.end = rest[rest.index("</script>"):]

    def open(self, data):
        text = json.dumps(data).replace("<", "\\u003c")
        self.file.write_text(f'{self.start}id="data">{text}{self.end}')
        self.page.open("about:blank")
        self.page.open(self.file.as_uri())

    def says(self, name, selector, quote):
        """Whether an element has the parts of a quote, which stand between dots, in their order."""
        found, missing = self.page.ask(f"document.querySelector({selector!r}).textContent"), []
        for part in quote.split(" … "):
            _, has, after = found.partition(part)
            found = after if has else found
            missing += [] if has else [part]
        report(not missing, f"{name} {missing or ''}".strip())

    def package(self, name, anchor, quote):
        self.page.ask(f"history.replaceState(null, '', '#{anchor}'), route()")
        self.says(name, ".package", quote)


def check_verdicts(filled, data):
    good = next(wheel for wheel in data["wheels"] if wheel["name"] == "markupsafe")
    rebuilds = [*good["rebuilds"], {"variation": "jobs=5", "sha256": "0" * 64}, {"variation": "jobs=1", "sha256": ""}]
    different = {**good, "name": "varying", "verdict": "different", "causes": good["naked"], "rebuilds": rebuilds,
                 "notes": ["A note."]}
    failed = {**good, "name": "failing", "verdict": "unbuildable", "rebuilds": [], "naked": [], "naked-tried": False,
              "problem": ["error: can't find Rust compiler"]}
    filled.open({**data, "wheels": [*data["wheels"], different, failed]})
    filled.says("the headline counts the wheels that fail", ".headline", "2 of 97 wheels need a look")
    filled.says("each of them has its reason", ".failing", "varying … path and umask … failing … Rust compiler")
    filled.says("each result has its number and its share", ".totals",
                "Reproducible95 97.9 % … Different1 1.0 % … Unbuildable1 1.0 %")
    filled.says("the overview has the causes", "#overview",
                "Packages … What makes wheels differ … path1 … umask1 … Without asaman's protection … 49 of 96 wheels … umask49 … "
                "In 194 rebuilds. … clock … jobs")
    filled.package("a package has all that is known", "varying-3.0.2",
                   f"varying 3.0.2 … ≠ different 2 of 4 rebuilds gave the same bytes. … {good['filename']} … {good['sha256']} … "
                   "It depends on the folder it is built in. … What helps … -/markupsafe-3.0.2/src … "
                   "+/tmp/elsewhere/markupsafe-3.0.2/src … = same … ≠ different … × no wheel … "
                   "It would depend on path and umask. … A note.")
    filled.package("a wheel that cannot be built has its reason", "failing-3.0.2",
                   "× unbuildable No wheel could be built. … can't find Rust compiler")
    filled.open({**data, "wheels": [good]})
    filled.says("one verdict is one wheel", ".headline", "1 of 1 wheel is reproducible")
    filled.open({**data, "wheels": []})
    filled.says("no verdict gives a page too", ".headline", "0 of 0 wheels are reproducible")
    shares = filled.page.ask("[percent(9999, 10000), percent(1, 10000), percent(7, 7)]")
    report(shares == ["99.9 %", "0.1 %", "100 %"], "a share is never rounded to all or nothing")


def only(data, wheels):
    """A report of these wheels alone, all of which pass."""
    return {**data, "wheels": wheels, "verdict": "pass", "failures": [], "counts": {"wheels": len(wheels), "failing": 0, "results": {}}}


def check_survey(filled, data):
    filled.open(data)
    filled.says("the window has a title", "title", f"4 of 200 wheels need a look · {data['title']}")
    signs = filled.page.ask("VERIFIED.results.map(result => RESULTS[result][0])")
    report(len(set(signs)) == 5, "each result has a sign of its own")
    filled.says("what the source does not say comes first", "#overview",
                "requests-toolbelt 1.0.0 ! differs … appengine.py … Match189 … Packages … 1 of 198 wheels … not-in-sdist1 … Why not the same bytes … "
                "clock110File times differ: the build had no SOURCE_DATE_EPOCH … By backend … setuptools94 of 9894 match and 4 repacked … "
                "hatchling38 of 42 … By year … 20202 of 2 … 20212 of 2 … Skipped … every platform (31)")
    filled.package("a wheel has all that is known", "requests-toolbelt-1.0.0",
                   "! differs Something that gets installed … adapters/appengine.py is not in the source distribution … "
                   "adapters/appengine.py ! not-in-sdist … - a file of 7539 bytes … RECORD record … the archive itself archive … "
                   "checkout … The wheel was built from a checkout, not from the source distribution … "
                   "38 of 40 files are identical … 3.11.7 … setuptools==67.7.2 … 2023-05-01 … pep517 … 022 … "
                   "requests_toolbelt-1.0.0-py2.py3-none-any.whl … requests-toolbelt-1.0.0.tar.gz … 14 recipes tried in 2.5 s")
    grave = filled.page.ask("[...document.querySelectorAll('.finding')].map(finding => finding.matches('.grave'))")
    report(grave == [True, False, False], "grave findings stand out")
    filled.open(only(data, [wheel for wheel in data["wheels"] if wheel["result"] == "match"]))
    filled.says("wheels without grave findings are said to be fine", "#overview", "0 of 189 wheels … No wheel adds files, code")
    wheel = {**data["wheels"][0], "detail": [f"Note {n}." for n in range(900)]}
    filled.open(only(data, [wheel]))
    filled.package("a long list is cut", f"{wheel['name']}-{wheel['version']}", "Note 49.850 more")
    filled.page.ask("document.querySelector('.package details').open = true")
    report(filled.page.await_true("document.querySelector('.package').textContent.includes('Note 549.350 more')"),
           "and goes on when asked to")


def make_quick(folder):
    """A real quick run: one wheel is traced, one has machine code, one is allowed and one fails."""
    folder.mkdir()
    (folder / "requirements.txt").write_text(
        "six==1.16.0\nmarkupsafe==3.0.3\nclick-plugins==1.1.1.2\nwcwidth==0.2.14\ncolorama==0.4.6; os_name == 'nt'\n")
    (folder / "pyproject.toml").write_text(
        '[tool.asaman.verify]\nallow = [{ package = "click-plugins==1.1.1.2", result = "differs", reason = "We read it." }]\n')
    subprocess.run([CHECKOUT / "asaman", "verify", "--quick", "requirements.txt", "--json", "quick.json",
                    "--store", folder.parent / "store", "--quiet"], cwd=folder, stdout=subprocess.DEVNULL)
    return json.loads((folder / "quick.json").read_text())


def check_quick(filled, data):
    filled.open(data)
    filled.says("a quick run opens with what fails, and says what it did not check", "#overview",
                "1 of 4 wheels needs a look … 2 of 4 wheels traced … 1 wheel holds machine code … "
                f"for Python {data['python']} … 1 package excluded by markers … wcwidth 0.2.14 ! unexplained … "
                "requirements.txt:4 … table_vs15.py … VS15_WIDE_TO_NARROW = { … Traced2 … "
                "Exceptions used … click-plugins … We read it. … Left out … Packages")
    check_fit(filled.page, None, "a quick run")
    filled.package("a traced wheel has its origins", "six-1.16.0", "→ traced … Nothing was rebuilt … copied from the source")
    filled.page.ask("document.querySelectorAll('.package details').forEach(each => { each.open = true; })")
    report(filled.page.await_true("/six.py ← .*six.py/.test(main.textContent)"), "and names the source of each file")

    excerpt = next(wheel for wheel in data["wheels"] if wheel["name"] == "wcwidth")["contents"]["members"][0]["excerpt"]
    excerpt["lines"].append(" " * 5000 + "hidden('<b>')")
    excerpt["truncated"] = True
    filled.open(data)
    filled.package("an unexplained wheel has its file, the limit and a way forward", "wcwidth-0.2.14",
                   'A rebuild may explain it … table_vs15.py … 64 KiB … 1 file unexplained … --accept')
    shown = filled.page.ask("[...document.querySelectorAll('.package .source > div')].map(line => line.textContent)")
    report(len(shown) > 100 and shown == excerpt["lines"], "every line of the file is shown to its end")
    check_fit(filled.page, None, "a file")

    change = {"kind": "require", "file": "asaman.toml", "subject": "", "before": "match", "after": "unknown"}
    filled.open({**only(data, []), "since": {"reference": "main", "settings": [change]}})
    filled.says("loosened settings are shown without any new wheel", "#overview",
                "No new wheels … since main … Settings to review … require … match → unknown in asaman.toml")


def make_repository(folder):
    """A real run against a repository whose six.py lacks one line of the release."""
    folder.mkdir()
    (folder / "requirements.txt").write_text("six==1.16.0\n")
    (folder / "asaman.toml").write_text('[verify.repositories]\nsix = "six"\n')
    subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--target", "six", "six==1.16.0"],
                   cwd=folder, check=True)
    module = folder / "six/six.py"
    module.write_text(module.read_text().replace("import functools\n", ""))
    (folder / "six/LICENSE").write_bytes((folder / "six/six-1.16.0.dist-info/LICENSE").read_bytes())
    for command in ("init -qb main", "add six.py LICENSE", "commit -qm Release", "tag 1.16.0"):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.invalid", *command.split()],
                       cwd=folder / "six", check=True)
    subprocess.run([CHECKOUT / "asaman", "verify", "--quick", "--repository", "requirements.txt", "--json", "result.json",
                    "--store", folder.parent / "store", "--quiet"], cwd=folder, stdout=subprocess.DEVNULL)
    return json.loads((folder / "result.json").read_text())


def check_repository(filled, data):
    repository = data["wheels"][0]["repository"]
    filled.open(data)
    filled.says("a traced wheel needs a look if its repository differs", "#overview",
                "1 of 1 wheel needs a look … 0 of 1 release verified … traced … repository differs")
    check_fit(filled.page, None, "a run with repositories")
    filled.package("its page has the commit, the line and a way forward", "six-1.16.0",
                   f"Repository … the settings … {repository['commit']} … main … import functools … --accept")
    check_fit(filled.page, None, "a repository")


def check_comparison(filled, data):
    filled.open(data)
    filled.says("inputs come before differences", "#overview",
                f"Different … Something that gets installed differs. … {data['left']['sha256']} … {data['right']['sha256']} … "
                "toolchain cc … gcc 12 … gcc 13 … demo.py … text line 1 … - VERSION = 'gcc 12' … + VERSION = 'gcc 13'")
    filled.open({**data, "grade": "identical", "inputs": [], "differences": []})
    filled.says("identical files are said to be", "#overview", "IdenticalThe same bytes.")
    report(filled.page.ask("document.querySelector('.block') === null"), "and have no part for differences")


HOSTILE = [
    "<script>alert(1)</script>", '"><img src=x onerror=alert(1)>', "' onclick='alert(1)", "</script></title><b>bold</b>",
    "<!-- <![CDATA[ -->", "&lt;i&gt;&#x3c;i&#x3e;", "javascript:alert(1)", "overview", "__proto__", "constructor", "",
    "back\u202eward\u2066\u200b bell\u0007 escape\u001b[31m null\0 line\nline\u2028 lone \ud800 surrogate", "x" * 5000,
]
SEEN = [*HOSTILE[:11], r"back\u202eward\u2066\u200b bell\u0007 escape\u001b[31m null\u0000 line\u000aline\u2028 lone \ud800 ",
        "x" * 1000 + "… and 4000 more characters"]

# The text of the overview and of each package, and the names of all elements and attributes.
EVERYTHING = r"""(() => {
  const texts = [], names = new Set();
  const look = () => {
    texts.push(main.textContent);
    for (const element of document.body.querySelectorAll(":not(script)")) {
      names.add(element.localName);
      [...element.attributes].forEach(({ name, value }) => names.add(name === "href" ? `href=${value[0]}` : name));
    }
  };
  look();
  for (const anchor of sections.keys()) {
    history.replaceState(null, "", `#${anchor}`);
    route();
    look();
  }
  return [texts, [...names]];
})()"""


def poisoned(value, text):
    """The same with another text wherever there is one."""
    if isinstance(value, dict):
        return {key: poisoned(each, text) for key, each in value.items()}
    if isinstance(value, list):
        return [poisoned(each, text) for each in value]
    return text if isinstance(value, str) else value


def check_hostile(filled, data):
    filled.open(data)
    _, known = filled.page.ask(EVERYTHING)
    if "wheels" in data:
        wheel = max(data["wheels"], key=lambda wheel: len(json.dumps(wheel)))
        documents = [{**data, "title": HOSTILE[3], "program": HOSTILE[0], "causes": {text: text for text in HOSTILE},
                      "wheels": [poisoned(wheel, text) for text in HOSTILE], "summary": HOSTILE,
                      "failures": [poisoned(group, text) for group in data.get("failures", [])[:1] for text in HOSTILE]}]
    else:
        documents = [{**poisoned(data, text), "schema": data["schema"]} for text in HOSTILE]
    texts, names = [], set()
    for document in documents:
        filled.open(document)
        more, others = filled.page.ask(EVERYTHING)
        texts += more
        names.update(others)
    new = names - {*known, "details", "summary"}
    report(not new, f"{data['schema']}: no text becomes markup {new or ''}".strip())
    lost = [text for text in SEEN if text not in "".join(texts)]
    report(not lost, f"{data['schema']}: every text is seen as it is, and cut if it is very long {lost or ''}".strip())
    report(len(texts) >= len(HOSTILE), f"{data['schema']}: none takes the place of another")


def check_policy(page):
    refused = ("new Promise(done => { addEventListener('securitypolicyviolation', event => done(event.effectiveDirective), "
               "{ once: true }); %s })")
    for directive, attempt in {
        "img-src": "new Image().src = 'data:image/png,x'",
        "connect-src": "fetch('data:,x').catch(() => 0)",
        "require-trusted-types-for": "try { document.body.innerHTML = '<b>bold</b>' } catch { }",
    }.items():
        report(page.ask(refused % attempt) == directive, f"the page's policy refuses by {directive}")


def embedded(file):
    return file.read_text().split('id="data">\n')[1].split("</script>")[0]


def check_site_page(made):
    render = runpy.run_path(str(CHECKOUT / "docs/report_pages.py"))["render"]
    report(render(embedded(made)) == made.read_text(), "the site makes the same page of a report as asaman")
    report(r'"\u003c/script\u003e\ud83d\ude00"' in render('"</script>\U0001f600"'), "the site escapes the data of a report")


def check_contents(page, template, folder):
    reports = CHECKOUT / "docs/reports"
    filled = Filled(page, template, folder / "filled.html")
    verdicts = json.loads((reports / "popular.json").read_text())
    survey = json.loads((reports / "survey.json").read_text())
    comparison = json.loads(embedded(make_comparison(folder)))
    check_site_page(template)
    check_verdicts(filled, verdicts)
    check_survey(filled, survey)
    check_quick(filled, make_quick(folder / "quick"))
    check_repository(filled, make_repository(folder / "repository"))
    check_comparison(filled, comparison)
    for data in (verdicts, survey, comparison):
        check_hostile(filled, data)


def main(file=None, pictures=None):
    program = browser()
    if program is None:
        print("skip report: there is no Chromium")
        return
    with tempfile.TemporaryDirectory(prefix="asaman-page.") as scratch, tab(program) as page:
        scratch = pathlib.Path(scratch)
        made = None if file else make_verdicts(scratch)
        pictures = pathlib.Path(pictures) if pictures else None
        if pictures:
            pictures.mkdir(parents=True, exist_ok=True)
        for shown in [file] if file else [make_verification(scratch), made]:
            address = pathlib.Path(shown).resolve().as_uri()
            page.open(address)
            check_fit(page, pictures, "overview")
            if page.ask("document.querySelector('.packages') !== null"):
                check_table(page)
                check_packages(page, address, pictures)
            check_without_script(page, address)
        if made:
            check_contents(page, made, scratch)
        report(page.complaints == [], f"the browser has nothing to complain about {page.complaints or ''}".strip())
        check_policy(page)


if __name__ == "__main__":
    main(*sys.argv[1:])
