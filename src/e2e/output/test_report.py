"""Tests the report page that asaman's `--html` option writes, by opening the page in a headless browser."""

import json

import pytest
from harness import CHECKOUT, packages
from harness.browser import WINDOW_SIZES, BrowserConsoleError, Tab
from output.report_page import render as render_report_html

pytestmark = [pytest.mark.chromium, pytest.mark.faketime, pytest.mark.heavy]
REQUIREMENTS = """\
six==1.16.0 --hash=sha256:1e61c37477a1626458e36f7b1d82aa5c9b094fa4802892072e49de9c60c4c926
docopt==0.6.2 --hash=sha256:49b3a825280bd66b3aa83585ef59c4a8c82f2c8a522dbe754a8bc8d08c85c491
"""


class ReportTab(Tab):
    def __init__(self, browser, file):
        super().__init__(browser)
        self.file = file

    def render_and_open_report(self, data):
        """Renders a JSON report as HTML and opens the page. The renderer, report_page.py, writes the same HTML as `--html`."""
        self.file.write_text(render_report_html(json.dumps(data)))
        self.open_file(self.file)

    def assert_element_contains(self, selector, expected):
        """Asserts that the HTML element at `selector` contains the text `expected`. In `expected`, " … " is a wildcard."""
        remaining_text = self.evaluate(f"$({selector!r}).textContent")
        for part in expected.split(" … "):
            assert part in remaining_text
            remaining_text = remaining_text.partition(part)[2]

    def assert_package_page_contains(self, anchor, expected):
        self.evaluate(f"history.replaceState(null, '', '#{anchor}'), route()")
        self.assert_element_contains(".package", expected)

    def assert_page_fits_all_window_widths(self):
        for width, height in WINDOW_SIZES.values():
            self.resize_window(width, height)
            assert self.evaluate("document.documentElement.scrollWidth") <= width


@pytest.fixture
def report_tab(browser, project):
    with ReportTab(browser, project / "shown.html") as tab:
        yield tab


@pytest.fixture(scope="module", params=["stress", "verify"])
def html_report_from_asaman_run(workspace, request):
    """Runs `asaman stress` or `asaman verify` on real PyPI packages, and returns the path of the HTML report."""
    # The HTML report can filter packages by result. markupsafe has no pure-Python wheel, so it adds a second result to filter by.
    arguments = {"stress": "-r requirements.txt --without-asaman", "verify": "idna==3.10 six==1.16.0 markupsafe==2.0.0 --wheels pure"}
    directory = workspace.at(request.param).write({"requirements.txt": REQUIREMENTS})
    directory.run(f"asaman {request.param} {arguments[request.param]} --html page.html --quiet")
    return directory / "page.html"


@pytest.fixture
def stress_report_data():
    return json.loads((CHECKOUT / "src/e2e/output/reports/stress.json").read_text())


@pytest.fixture
def verify_report_data():
    return json.loads((CHECKOUT / "src/e2e/output/reports/verify.json").read_text())


@pytest.fixture(scope="module")
def diff_report_data(workspace):
    """Returns the parsed JSON report of `asaman diff` for two wheels. Their build records list different gcc versions."""
    directory = workspace.at("comparison").write(packages.tiny("demo"))
    directory.run("asaman build --no-hash demo-1.0.tar.gz -o wheels")
    record = json.loads(directory.read("wheels/*.build.json"))
    for gcc in (12, 13):
        record["inputs"]["toolchain"] = [f"cc: gcc {gcc}"]
        wheel = packages.make_wheel("demo", "1.0", {"demo.py": f"VERSION = 'gcc {gcc}'\n"})
        directory.at(f"gcc{gcc}").write(wheel | {"demo-1.0-py3-none-any.whl.build.json": json.dumps(record)})
    directory.run("asaman diff gcc*/*.whl --html page.html", code=1)
    return json.loads(read_json_embedded_in_html(directory / "page.html"))


def read_json_embedded_in_html(page):
    return page.read_text().split('id="data">\n')[1].split("</script>")[0]


def make_report_data_without_failures(data, wheels):
    """Returns a copy of the JSON report `data` that lists only `wheels` and has no failures."""
    return {**data, "wheels": wheels, "verdict": "pass", "failures": [], "counts": {"wheels": len(wheels), "failing": 0, "results": {}}}


def test_html_report_table_can_be_sorted_with_mouse_or_keyboard(report_tab, html_report_from_asaman_run):
    column, header = "$$('#packages tbody .time').map(cell => cell.dataset.value * 1)", "$('#packages thead .time')"
    report_tab.open_file(html_report_from_asaman_run)
    report_tab.assert_page_fits_all_window_widths()
    report_tab.evaluate(f"{header}.querySelector('button').click()")
    times = report_tab.evaluate(column)
    assert times == sorted(times) and report_tab.evaluate(f"{header}.ariaSort") == "ascending"
    report_tab.evaluate(f"{header}.querySelector('button').focus()")
    report_tab.press_enter()
    assert report_tab.evaluate(column) == times[::-1] and report_tab.evaluate(f"{header}.ariaSort") == "descending"


def test_html_report_hides_rows_that_do_not_match_filter_or_search(report_tab, html_report_from_asaman_run):
    visible_row_count, filter_button = "$$('#packages tbody tr').filter(row => row.checkVisibility()).length", "$$('.controls button')[1]"
    report_tab.open_file(html_report_from_asaman_run)
    report_tab.evaluate(f"{filter_button}.click()")
    assert report_tab.evaluate(visible_row_count) == int(report_tab.evaluate(f"{filter_button}.querySelector('.count').textContent"))
    report_tab.evaluate("$('.controls button').click(); $('input').value = 'no such package'; $('input').dispatchEvent(new Event('input'))")
    assert report_tab.evaluate(visible_row_count) == 0 and report_tab.evaluate("$('.status').textContent").startswith("0 of ")


def test_link_to_package_in_html_report_shows_only_that_package(report_tab, html_report_from_asaman_run):
    shows_single_package = "$$('.package').length === 1 && $('.package').id === location.hash.slice(1) && !$('#overview').checkVisibility()"
    report_tab.open_file(html_report_from_asaman_run)
    report_tab.evaluate("$$('#packages tbody a').at(-1).click()")
    report_tab.wait_until_truthy(shows_single_package)
    report_tab.evaluate("history.back()")
    report_tab.wait_until_truthy("$('#overview').checkVisibility()")
    for anchor in report_tab.evaluate("$$('#packages tbody a').map(link => link.hash.slice(1))"):
        report_tab.open_file(html_report_from_asaman_run, anchor)
        report_tab.wait_until_truthy(shows_single_package)
        report_tab.assert_page_fits_all_window_widths()


def test_html_report_shows_raw_json_if_javascript_is_disabled(report_tab, html_report_from_asaman_run):
    report_tab.send_command("Emulation.setScriptExecutionDisabled", value=True)
    report_tab.open_file(html_report_from_asaman_run)
    text = report_tab.evaluate("document.body.innerText")
    assert "needs JavaScript" in text and '"schema"' in text


def test_docs_site_renders_same_report_html_as_asaman(html_report_from_asaman_run):
    assert render_report_html(read_json_embedded_in_html(html_report_from_asaman_run)) == html_report_from_asaman_run.read_text()


def test_docs_site_escapes_embedded_report_json():
    assert r'"\u003c/script\u003e\ud83d\ude00"' in render_report_html('"</script>\U0001f600"')


@pytest.mark.parametrize(("directive", "attempt"), [
    ("img-src", "new Image().src = 'data:image/png,x'"),
    ("connect-src", "fetch('data:,x').catch(() => 0)"),
    ("require-trusted-types-for", "try { document.body.innerHTML = '<b>bold</b>' } catch { }"),
], ids=["image", "request", "markup"])
def test_content_security_policy_of_html_report_blocks_injected_content(browser, diff_report_data, project, directive, attempt):
    with pytest.raises(BrowserConsoleError), ReportTab(browser, project / "shown.html") as tab:
        tab.render_and_open_report(diff_report_data)
        tab.evaluate(f"addEventListener('securitypolicyviolation', event => window.refused = event.effectiveDirective); {attempt}")
        assert tab.wait_until_truthy("window.refused") == directive


def test_html_report_of_stress_command_explains_why_wheels_are_not_reproducible(report_tab, stress_report_data):
    reproducible = next(wheel for wheel in stress_report_data["wheels"] if wheel["name"] == "markupsafe")
    rebuilds = [*reproducible["rebuilds"], {"variation": "jobs=5", "sha256": "0" * 64}, {"variation": "jobs=1", "sha256": ""}]
    different = {**reproducible, "name": "varying", "verdict": "different", "causes": reproducible["naked"], "rebuilds": rebuilds,
                 "notes": ["A note."]}
    failed = {**reproducible, "name": "failing", "verdict": "unbuildable", "rebuilds": [], "naked": [], "naked-tried": False,
              "problem": ["error: can't find Rust compiler"]}
    report_tab.render_and_open_report({**stress_report_data, "wheels": [*stress_report_data["wheels"], different, failed]})
    report_tab.assert_element_contains(".headline", "2 of 97 wheels need a look")
    report_tab.assert_element_contains(".failing", "varying … path and umask … failing … Rust compiler")
    report_tab.assert_element_contains(".totals", "Reproducible95 97.9 % … Different1 1.0 % … Unbuildable1 1.0 %")
    report_tab.assert_element_contains(
        "#overview",
        "Packages … What makes wheels differ … path1 … umask1 … Without asaman's protection … 49 of 96 wheels … umask49 … "
        "In 194 rebuilds. … clock … jobs",
    )
    report_tab.assert_package_page_contains(
        "varying-3.0.2",
        f"varying 3.0.2 … ≠ different 2 of 4 rebuilds gave the same bytes. … {reproducible['filename']} … {reproducible['sha256']} … "
        "It depends on the directory it is built in. … What helps … -/markupsafe-3.0.2/src … "
        "+/tmp/elsewhere/markupsafe-3.0.2/src … = same … ≠ different … × no wheel … It would depend on path and umask. … A note.",
    )
    report_tab.assert_package_page_contains("failing-3.0.2", "× unbuildable No wheel could be built. … can't find Rust compiler")


@pytest.mark.parametrize(("count", "headline"), [(1, "1 of 1 wheel is reproducible"), (0, "0 of 0 wheels are reproducible")])
def test_html_report_headline_has_correct_grammar_for_one_or_zero_wheels(report_tab, stress_report_data, count, headline):
    report_tab.render_and_open_report({**stress_report_data, "wheels": stress_report_data["wheels"][:count]})
    report_tab.assert_element_contains(".headline", headline)


def test_html_report_never_rounds_percentage_to_0_or_100(report_tab, verify_report_data):
    report_tab.render_and_open_report(verify_report_data)
    assert report_tab.evaluate("[percent(9999, 10000), percent(1, 10000), percent(7, 7)]") == ["99.9 %", "0.1 %", "100 %"]
    assert len(set(report_tab.evaluate("VERIFIED.results.map(result => RESULTS[result][0])"))) == 5


def test_html_report_highlights_extra_file_in_wheel(report_tab, verify_report_data):
    report_tab.render_and_open_report(verify_report_data)
    report_tab.assert_element_contains("title", "4 of 200 wheels need a look · Wheels and their sources")
    report_tab.assert_element_contains(
        "#overview",
        "requests-toolbelt 1.0.0 ! differs … appengine.py … Match189 … Packages … 1 of 198 wheels … not-in-sdist1 … Why not the same bytes … "
        "clock110File times differ: the build had no SOURCE_DATE_EPOCH … By backend … setuptools94 of 9894 match and 4 repacked … "
        "hatchling38 of 42 … By year … 20202 of 2 … 20212 of 2",
    )
    report_tab.assert_package_page_contains(
        "requests-toolbelt-1.0.0",
        "! differs Something that gets installed … adapters/appengine.py is not in the source distribution … "
        "adapters/appengine.py ! not-in-sdist … - a file of 7539 bytes … RECORD record … the archive itself archive … "
        "checkout … The wheel was built from a checkout, not from the source distribution … "
        "38 of 40 files are identical … 3.11.7 … setuptools==67.7.2 … 2023-05-01 … pep517 … 022 … "
        "requests_toolbelt-1.0.0-py2.py3-none-any.whl … requests-toolbelt-1.0.0.tar.gz … 14 recipes tried in 2.5 s",
    )
    assert report_tab.evaluate("$$('.finding').map(finding => finding.matches('.grave'))") == [True, False, False]


def test_html_report_shows_no_findings_if_all_wheels_match_their_rebuilds(report_tab, verify_report_data):
    report_tab.render_and_open_report(
        make_report_data_without_failures(verify_report_data, [wheel for wheel in verify_report_data["wheels"] if wheel["result"] == "match"])
    )
    report_tab.assert_element_contains("#overview", "0 of 189 wheels … No wheel adds files, code")


def test_html_report_collapses_long_list_until_user_expands_it(report_tab, verify_report_data):
    wheel = {**verify_report_data["wheels"][0], "detail": [f"Note {n}." for n in range(900)]}
    report_tab.render_and_open_report(make_report_data_without_failures(verify_report_data, [wheel]))
    report_tab.assert_package_page_contains(f"{wheel['name']}-{wheel['version']}", "Note 49.850 more")
    report_tab.evaluate("$('.package details').open = true")
    report_tab.wait_until_truthy("$('.package').textContent.includes('Note 549.350 more')")


@pytest.fixture(scope="module")
def quick_verify_report_json(workspace):
    """Returns the JSON report of `asaman verify --quick` for four wheels that each get a different outcome.

    six matches its sdist, markupsafe contains machine code, click-plugins is exempted by the `allow` setting, and wcwidth fails.
    """
    directory = workspace.at("quick").write({
        "requirements.txt": "six==1.16.0\nmarkupsafe==3.0.3\nclick-plugins==1.1.1.2\nwcwidth==0.2.14\ncolorama==0.4.6; os_name == 'nt'\n",
        "pyproject.toml": '[tool.asaman.verify]\nallow = [{ package = "click-plugins==1.1.1.2", result = "differs", reason = "We read it." }]\n',
    })
    directory.run("asaman verify --quick requirements.txt --python 3.14 --json quick.json --quiet", code=1)
    return directory.read("quick.json")


def test_html_report_of_quick_verify_lists_failing_wheels_first(report_tab, quick_verify_report_json):
    data = json.loads(quick_verify_report_json)
    report_tab.render_and_open_report(data)
    report_tab.assert_element_contains(
        "#overview",
        f"1 of 4 wheels needs a look … 2 of 4 wheels traced … 1 wheel holds machine code … for Python {data['python']} … "
        "1 package excluded by markers … wcwidth 0.2.14 ! unexplained … requirements.txt:4 … table_vs15.py … VS15_WIDE_TO_NARROW = { … "
        "Traced2 … Exceptions used … click-plugins … We read it. … Skipped … Packages",
    )
    report_tab.assert_page_fits_all_window_widths()


def test_html_report_of_quick_verify_shows_where_each_file_in_wheel_came_from(report_tab, quick_verify_report_json):
    report_tab.render_and_open_report(json.loads(quick_verify_report_json))
    report_tab.assert_package_page_contains("six-1.16.0", "→ traced … Nothing was rebuilt … copied from the source")
    report_tab.evaluate("$$('.package details').forEach(each => { each.open = true; })")
    report_tab.wait_until_truthy("/six.py ← .*six.py/.test(main.textContent)")


def test_html_report_shows_complete_excerpt_of_extra_file_in_wheel(report_tab, quick_verify_report_json):
    data = json.loads(quick_verify_report_json)
    excerpt = next(wheel for wheel in data["wheels"] if wheel["name"] == "wcwidth")["contents"]["members"][0]["excerpt"]
    excerpt["lines"].append(" " * 5000 + "hidden('<b>')")
    excerpt["truncated"] = True
    report_tab.render_and_open_report(data)
    report_tab.assert_package_page_contains("wcwidth-0.2.14", "A rebuild may explain it … table_vs15.py … 64 KiB … 1 file unexplained … --accept")
    displayed_lines = report_tab.evaluate("$$('.package .source > div').map(line => line.textContent)")
    assert len(displayed_lines) > 100 and displayed_lines == excerpt["lines"]
    report_tab.assert_page_fits_all_window_widths()


def test_html_report_shows_weakened_verify_settings_even_if_no_wheel_changed(report_tab, quick_verify_report_json):
    change = {"kind": "require", "file": "asaman.toml", "subject": "", "before": "match", "after": "unknown"}
    report_tab.render_and_open_report(
        {**make_report_data_without_failures(json.loads(quick_verify_report_json), []), "since": {"reference": "main", "settings": [change]}}
    )
    report_tab.assert_element_contains("#overview", "No new wheels … since main … Settings to review … require … match → unknown in asaman.toml")


def test_html_report_flags_wheel_that_differs_from_its_git_repository(report_tab, project, asaman):
    project.write({"requirements.txt": "six==1.16.0\n", "asaman.toml": '[verify.repositories]\nsix = "six"\n'})
    project.run("uv venv -q --python python3 env; uv pip install -q --python env six==1.16.0")
    module = project.read("env/lib/*/site-packages/six.py").replace("import functools\n", "")
    commit = project.at("six").write({"six.py": module, "LICENSE": project.read("env/lib/*/site-packages/six-*/LICENSE")}).commit("1.16.0")
    asaman("verify --quick --repository requirements.txt --json result.json --quiet", code=1)
    report_tab.render_and_open_report(json.loads(project.read("result.json")))
    report_tab.assert_element_contains("#overview", "1 of 1 wheel needs a look … 0 of 1 release verified … traced … repository differs")
    report_tab.assert_page_fits_all_window_widths()
    report_tab.assert_package_page_contains("six-1.16.0", f"Repository … the settings … {commit} … main … import functools … --accept")
    report_tab.assert_page_fits_all_window_widths()


def test_html_report_of_diff_shows_changed_compiler_before_changed_files(report_tab, diff_report_data):
    report_tab.render_and_open_report(diff_report_data)
    report_tab.assert_element_contains(
        "#overview",
        f"Different … Something that gets installed differs. … {diff_report_data['left']['sha256']} … {diff_report_data['right']['sha256']} … "
        "toolchain cc … gcc 12 … gcc 13 … demo.py … text line 1 … - VERSION = 'gcc 12' … + VERSION = 'gcc 13'",
    )


def test_html_report_of_diff_shows_every_line_of_two_releases_as_text(report_tab, project):
    lines = [*(f"line{number}" for number in range(3000)), " " * 5000 + "</script><b>far</b>\u202e"]
    project.write(packages.make_wheel("demo", "1.0", {"gone.py": "removed = 1\n"}))
    project.write(packages.make_wheel("demo", "1.1", {"<i>.py": "\n".join(lines), "long.py": "\n" * 500_001}))
    project.run("asaman diff demo==1.0 demo==1.1 --no-index --find-links . --html page.html", "the diff is cut", code=1)
    report_tab.open_file(project / "page.html")
    report_tab.assert_element_contains(
        ".changes", r"This diff is incomplete … +line0+line1 … +line2999 … </script><b>far</b>\u202e … -removed = 1 … exceeds the limit of 16 MB"
    )
    assert report_tab.evaluate("[$$('.changes b, .changes i').length, $('#file-0 .unified:last-child > :last-child').dataset.new]") == [0, "3001"]
    report_tab.assert_page_fits_all_window_widths()


def test_html_report_of_diff_omits_differences_section_for_identical_wheels(report_tab, diff_report_data):
    report_tab.render_and_open_report({**diff_report_data, "grade": "identical", "inputs": [], "differences": [], "files": []})
    report_tab.assert_element_contains("#overview", "IdenticalThe same bytes.")
    assert report_tab.evaluate("$('.block') === null")


HOSTILE_STRINGS = [
    "<script>alert(1)</script>", '"><img src=x onerror=alert(1)>', "' onclick='alert(1)", "</script></title><b>bold</b>",
    "<!-- <![CDATA[ -->", "&lt;i&gt;&#x3c;i&#x3e;", "javascript:alert(1)", "overview", "__proto__", "constructor", "",
    "back\u202eward\u2066\u200b bell\u0007 escape\u001b[31m null\0 line\nline\u2028 lone \ud800 surrogate", "x" * 5000,
]
DISPLAYED_HOSTILE_STRINGS = [
    *HOSTILE_STRINGS[:11],
    r"back\u202eward\u2066\u200b bell\u0007 escape\u001b[31m null\u0000 line\u000aline\u2028 lone \ud800 ",
    "x" * 1000 + "… and 4000 more characters",
]

# This script visits every page of the HTML report. It returns the text of each page, and all tag and attribute names in use,
# so that a test can detect injected markup.
COLLECT_TEXT_AND_MARKUP_JS = r"""(() => {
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


def replace_all_json_strings(value, text):
    """Returns a copy of a JSON value in which every string, except for dictionary keys, is replaced by `text`."""
    if isinstance(value, dict):
        return {key: replace_all_json_strings(item, text) for key, item in value.items()}
    if isinstance(value, list):
        return [replace_all_json_strings(item, text) for item in value]
    return text if isinstance(value, str) else value


@pytest.mark.parametrize("kind", ["stress_report_data", "verify_report_data", "diff_report_data"])
def test_html_report_displays_injected_markup_as_plain_text(report_tab, request, kind):
    data = request.getfixturevalue(kind)
    report_tab.render_and_open_report(data)
    _, original_markup_names = report_tab.evaluate(COLLECT_TEXT_AND_MARKUP_JS)
    if "wheels" in data:
        wheel = max(data["wheels"], key=lambda wheel: len(json.dumps(wheel)))
        documents = [{**data, "program": HOSTILE_STRINGS[0], "causes": {text: text for text in HOSTILE_STRINGS},
                      "wheels": [replace_all_json_strings(wheel, text) for text in HOSTILE_STRINGS], "summary": HOSTILE_STRINGS,
                      "failures": [replace_all_json_strings(group, text) for group in data.get("failures", [])[:1] for text in HOSTILE_STRINGS]}]
    else:
        documents = [{**replace_all_json_strings(data, text), "schema": data["schema"]} for text in HOSTILE_STRINGS]
    texts, markup_names = [], set()
    for document in documents:
        report_tab.render_and_open_report(document)
        page_texts, page_markup_names = report_tab.evaluate(COLLECT_TEXT_AND_MARKUP_JS)
        texts += page_texts
        markup_names.update(page_markup_names)
    assert markup_names <= {*original_markup_names, "details", "summary"}, "a text became markup"
    assert [text for text in DISPLAYED_HOSTILE_STRINGS if text not in "".join(texts)] == []
    assert len(texts) >= len(HOSTILE_STRINGS), "one took the place of another"
