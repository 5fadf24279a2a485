"""The report page in a browser."""

import json
import runpy

import pytest
from harness import CHECKOUT, packages
from harness.browser import SIZES, Complaints, Tab

pytestmark = [pytest.mark.chromium, pytest.mark.faketime, pytest.mark.heavy]
REQUIREMENTS = """\
six==1.16.0 --hash=sha256:1e61c37477a1626458e36f7b1d82aa5c9b094fa4802892072e49de9c60c4c926
docopt==0.6.2 --hash=sha256:49b3a825280bd66b3aa83585ef59c4a8c82f2c8a522dbe754a8bc8d08c85c491
"""
render = runpy.run_path(str(CHECKOUT / "docs/report_pages.py"))["render"]


class Report(Tab):
    def __init__(self, browser, file):
        super().__init__(browser)
        self.file = file

    def show(self, data):
        """Makes the page as the site does. A test below shows that asaman makes the same."""
        self.file.write_text(render(json.dumps(data)))
        self.open(self.file)

    def says(self, selector, quote):
        """The element has the parts of the quote, which stand between ellipses, in their order."""
        rest = self.ask(f"$({selector!r}).textContent")
        for part in quote.split(" … "):
            assert part in rest
            rest = rest.partition(part)[2]

    def package_says(self, anchor, quote):
        self.ask(f"history.replaceState(null, '', '#{anchor}'), route()")
        self.says(".package", quote)

    def fits_every_window(self):
        for width, height in SIZES.values():
            self.size(width, height)
            assert self.ask("document.documentElement.scrollWidth") <= width


@pytest.fixture
def tab(browser, project):
    with Report(browser, project / "shown.html") as opened:
        yield opened


@pytest.fixture(scope="module", params=["stress", "verify"])
def page(workspace, request):
    """What a real run writes. Of the verified releases, two match and one has no pure wheel."""
    arguments = {"stress": "-r requirements.txt --naked", "verify": "idna==3.10 six==1.16.0 markupsafe==2.0.0 --wheels pure"}
    place = workspace.at(request.param).write({"requirements.txt": REQUIREMENTS})
    place.run(f"asaman {request.param} {arguments[request.param]} --html page.html --quiet")
    return place / "page.html"


@pytest.fixture
def verdicts():
    return json.loads((CHECKOUT / "docs/reports/popular.json").read_text())


@pytest.fixture
def survey():
    return json.loads((CHECKOUT / "docs/reports/survey.json").read_text())


@pytest.fixture(scope="module")
def comparison(workspace):
    """Of two wheels whose records name different compilers."""
    place = workspace.at("comparison").write(packages.tiny("demo"))
    place.run("asaman build --no-hash demo-1.0.tar.gz -o wheels")
    record = json.loads(place.read("wheels/*.build.json"))
    for gcc in (12, 13):
        record["inputs"]["toolchain"] = [f"cc: gcc {gcc}"]
        wheel = packages.make_wheel("demo", "1.0", {"demo.py": f"VERSION = 'gcc {gcc}'\n"})
        place.at(f"gcc{gcc}").write(wheel | {"demo-1.0-py3-none-any.whl.build.json": json.dumps(record)})
    place.run("asaman diff gcc*/*.whl --html page.html", code=1)
    return json.loads(embedded(place / "page.html"))


def embedded(page):
    return page.read_text().split('id="data">\n')[1].split("</script>")[0]


def only(data, wheels):
    """A report of these wheels alone, all of which pass."""
    return {**data, "wheels": wheels, "verdict": "pass", "failures": [], "counts": {"wheels": len(wheels), "failing": 0, "results": {}}}


def test_the_overview_fits_and_its_table_sorts_by_mouse_and_keyboard(tab, page):
    column, header = "$$('#packages tbody .time').map(cell => cell.dataset.value * 1)", "$('#packages thead .time')"
    tab.open(page)
    tab.fits_every_window()
    tab.ask(f"{header}.querySelector('button').click()")
    times = tab.ask(column)
    assert times == sorted(times) and tab.ask(f"{header}.ariaSort") == "ascending"
    tab.ask(f"{header}.querySelector('button').focus()")
    tab.press_enter()
    assert tab.ask(column) == times[::-1] and tab.ask(f"{header}.ariaSort") == "descending"


def test_a_chip_and_the_search_filter_the_rows(tab, page):
    shown, chip = "$$('#packages tbody tr').filter(row => row.checkVisibility()).length", "$$('.controls button')[1]"
    tab.open(page)
    tab.ask(f"{chip}.click()")
    assert tab.ask(shown) == int(tab.ask(f"{chip}.querySelector('.count').textContent"))
    tab.ask("$('.controls button').click(); $('input').value = 'no such package'; $('input').dispatchEvent(new Event('input'))")
    assert tab.ask(shown) == 0 and tab.ask("$('.status').textContent").startswith("0 of ")


def test_a_link_or_an_address_shows_one_package_alone(tab, page):
    alone = "$$('.package').length === 1 && $('.package').id === location.hash.slice(1) && !$('#overview').checkVisibility()"
    tab.open(page)
    tab.ask("$$('#packages tbody a').at(-1).click()")
    tab.wait_for(alone)
    tab.ask("history.back()")
    tab.wait_for("$('#overview').checkVisibility()")
    for anchor in tab.ask("$$('#packages tbody a').map(link => link.hash.slice(1))"):
        tab.open(page, anchor)
        tab.wait_for(alone)
        tab.fits_every_window()


def test_without_its_script_the_page_says_so_and_shows_its_data(tab, page):
    tab.do("Emulation.setScriptExecutionDisabled", value=True)
    tab.open(page)
    text = tab.ask("document.body.innerText")
    assert "needs JavaScript" in text and '"schema"' in text


def test_the_site_makes_the_same_page_as_asaman(page):
    assert render(embedded(page)) == page.read_text()


def test_the_site_escapes_the_data_of_a_report():
    assert r'"\u003c/script\u003e\ud83d\ude00"' in render('"</script>\U0001f600"')


@pytest.mark.parametrize(("directive", "attempt"), [
    ("img-src", "new Image().src = 'data:image/png,x'"),
    ("connect-src", "fetch('data:,x').catch(() => 0)"),
    ("require-trusted-types-for", "try { document.body.innerHTML = '<b>bold</b>' } catch { }"),
], ids=["image", "request", "markup"])
def test_the_policy_of_the_page_refuses(browser, comparison, project, directive, attempt):
    with pytest.raises(Complaints), Report(browser, project / "shown.html") as tab:
        tab.show(comparison)
        tab.ask(f"addEventListener('securitypolicyviolation', event => window.refused = event.effectiveDirective); {attempt}")
        assert tab.wait_for("window.refused") == directive


def test_verdicts_that_fail_are_counted_and_explained(tab, verdicts):
    good = next(wheel for wheel in verdicts["wheels"] if wheel["name"] == "markupsafe")
    rebuilds = [*good["rebuilds"], {"variation": "jobs=5", "sha256": "0" * 64}, {"variation": "jobs=1", "sha256": ""}]
    different = {**good, "name": "varying", "verdict": "different", "causes": good["naked"], "rebuilds": rebuilds, "notes": ["A note."]}
    failed = {**good, "name": "failing", "verdict": "unbuildable", "rebuilds": [], "naked": [], "naked-tried": False,
              "problem": ["error: can't find Rust compiler"]}
    tab.show({**verdicts, "wheels": [*verdicts["wheels"], different, failed]})
    tab.says(".headline", "2 of 97 wheels need a look")
    tab.says(".failing", "varying … path and umask … failing … Rust compiler")
    tab.says(".totals", "Reproducible95 97.9 % … Different1 1.0 % … Unbuildable1 1.0 %")
    tab.says("#overview", "Packages … What makes wheels differ … path1 … umask1 … Without asaman's protection … 49 of 96 wheels … umask49 … "
             "In 194 rebuilds. … clock … jobs")
    tab.package_says("varying-3.0.2",
                     f"varying 3.0.2 … ≠ different 2 of 4 rebuilds gave the same bytes. … {good['filename']} … {good['sha256']} … "
                     "It depends on the directory it is built in. … What helps … -/markupsafe-3.0.2/src … "
                     "+/tmp/elsewhere/markupsafe-3.0.2/src … = same … ≠ different … × no wheel … It would depend on path and umask. … A note.")
    tab.package_says("failing-3.0.2", "× unbuildable No wheel could be built. … can't find Rust compiler")


@pytest.mark.parametrize(("count", "headline"), [(1, "1 of 1 wheel is reproducible"), (0, "0 of 0 wheels are reproducible")])
def test_one_verdict_or_none_gives_a_page_too(tab, verdicts, count, headline):
    tab.show({**verdicts, "wheels": verdicts["wheels"][:count]})
    tab.says(".headline", headline)


def test_no_share_is_rounded_to_all_or_nothing_and_each_result_has_its_own_sign(tab, survey):
    tab.show(survey)
    assert tab.ask("[percent(9999, 10000), percent(1, 10000), percent(7, 7)]") == ["99.9 %", "0.1 %", "100 %"]
    assert len(set(tab.ask("VERIFIED.results.map(result => RESULTS[result][0])"))) == 5


def test_what_the_source_does_not_say_comes_first_and_stands_out(tab, survey):
    tab.show(survey)
    tab.says("title", f"4 of 200 wheels need a look · {survey['title']}")
    tab.says("#overview",
             "requests-toolbelt 1.0.0 ! differs … appengine.py … Match189 … Packages … 1 of 198 wheels … not-in-sdist1 … Why not the same bytes … "
             "clock110File times differ: the build had no SOURCE_DATE_EPOCH … By backend … setuptools94 of 9894 match and 4 repacked … "
             "hatchling38 of 42 … By year … 20202 of 2 … 20212 of 2 … Skipped … every platform (31)")
    tab.package_says("requests-toolbelt-1.0.0",
                     "! differs Something that gets installed … adapters/appengine.py is not in the source distribution … "
                     "adapters/appengine.py ! not-in-sdist … - a file of 7539 bytes … RECORD record … the archive itself archive … "
                     "checkout … The wheel was built from a checkout, not from the source distribution … "
                     "38 of 40 files are identical … 3.11.7 … setuptools==67.7.2 … 2023-05-01 … pep517 … 022 … "
                     "requests_toolbelt-1.0.0-py2.py3-none-any.whl … requests-toolbelt-1.0.0.tar.gz … 14 recipes tried in 2.5 s")
    assert tab.ask("$$('.finding').map(finding => finding.matches('.grave'))") == [True, False, False]


def test_wheels_without_grave_findings_are_said_to_be_fine(tab, survey):
    tab.show(only(survey, [wheel for wheel in survey["wheels"] if wheel["result"] == "match"]))
    tab.says("#overview", "0 of 189 wheels … No wheel adds files, code")


def test_a_long_list_is_cut_and_goes_on_when_asked_to(tab, survey):
    wheel = {**survey["wheels"][0], "detail": [f"Note {n}." for n in range(900)]}
    tab.show(only(survey, [wheel]))
    tab.package_says(f"{wheel['name']}-{wheel['version']}", "Note 49.850 more")
    tab.ask("$('.package details').open = true")
    tab.wait_for("$('.package').textContent.includes('Note 549.350 more')")


@pytest.fixture(scope="module")
def quick(workspace):
    """The JSON of a quick run: one wheel is traced, one has machine code, one is allowed and one fails."""
    place = workspace.at("quick").write({
        "requirements.txt": "six==1.16.0\nmarkupsafe==3.0.3\nclick-plugins==1.1.1.2\nwcwidth==0.2.14\ncolorama==0.4.6; os_name == 'nt'\n",
        "pyproject.toml": '[tool.asaman.verify]\nallow = [{ package = "click-plugins==1.1.1.2", result = "differs", reason = "We read it." }]\n',
    })
    place.run("asaman verify --quick requirements.txt --json quick.json --quiet", code=1)
    return place.read("quick.json")


def test_a_quick_run_opens_with_what_fails_and_says_what_it_did_not_check(tab, quick):
    data = json.loads(quick)
    tab.show(data)
    tab.says("#overview",
             f"1 of 4 wheels needs a look … 2 of 4 wheels traced … 1 wheel holds machine code … for Python {data['python']} … "
             "1 package excluded by markers … wcwidth 0.2.14 ! unexplained … requirements.txt:4 … table_vs15.py … VS15_WIDE_TO_NARROW = { … "
             "Traced2 … Exceptions used … click-plugins … We read it. … Skipped … Packages")
    tab.fits_every_window()


def test_a_traced_wheel_names_the_source_of_each_file(tab, quick):
    tab.show(json.loads(quick))
    tab.package_says("six-1.16.0", "→ traced … Nothing was rebuilt … copied from the source")
    tab.ask("$$('.package details').forEach(each => { each.open = true; })")
    tab.wait_for("/six.py ← .*six.py/.test(main.textContent)")


def test_an_unexplained_wheel_shows_every_line_of_its_file_and_a_way_forward(tab, quick):
    data = json.loads(quick)
    excerpt = next(wheel for wheel in data["wheels"] if wheel["name"] == "wcwidth")["contents"]["members"][0]["excerpt"]
    excerpt["lines"].append(" " * 5000 + "hidden('<b>')")
    excerpt["truncated"] = True
    tab.show(data)
    tab.package_says("wcwidth-0.2.14", "A rebuild may explain it … table_vs15.py … 64 KiB … 1 file unexplained … --accept")
    shown = tab.ask("$$('.package .source > div').map(line => line.textContent)")
    assert len(shown) > 100 and shown == excerpt["lines"]
    tab.fits_every_window()


def test_loosened_settings_are_shown_without_any_new_wheel(tab, quick):
    change = {"kind": "require", "file": "asaman.toml", "subject": "", "before": "match", "after": "unknown"}
    tab.show({**only(json.loads(quick), []), "since": {"reference": "main", "settings": [change]}})
    tab.says("#overview", "No new wheels … since main … Settings to review … require … match → unknown in asaman.toml")


def test_a_traced_wheel_needs_a_look_if_its_repository_lacks_a_line(tab, project, asaman):
    project.write({"requirements.txt": "six==1.16.0\n", "asaman.toml": '[verify.repositories]\nsix = "six"\n'})
    project.run("uv venv -q --python python3 env; uv pip install -q --python env six==1.16.0")
    module = project.read("env/lib/*/site-packages/six.py").replace("import functools\n", "")
    commit = project.at("six").write({"six.py": module, "LICENSE": project.read("env/lib/*/site-packages/six-*/LICENSE")}).commit("1.16.0")
    asaman("verify --quick --repository requirements.txt --json result.json --quiet", code=1)
    tab.show(json.loads(project.read("result.json")))
    tab.says("#overview", "1 of 1 wheel needs a look … 0 of 1 release verified … traced … repository differs")
    tab.fits_every_window()
    tab.package_says("six-1.16.0", f"Repository … the settings … {commit} … main … import functools … --accept")
    tab.fits_every_window()


def test_a_comparison_has_the_inputs_before_the_differences(tab, comparison):
    tab.show(comparison)
    tab.says("#overview", f"Different … Something that gets installed differs. … {comparison['left']['sha256']} … {comparison['right']['sha256']} … "
             "toolchain cc … gcc 12 … gcc 13 … demo.py … text line 1 … - VERSION = 'gcc 12' … + VERSION = 'gcc 13'")


def test_identical_files_have_no_part_for_differences(tab, comparison):
    tab.show({**comparison, "grade": "identical", "inputs": [], "differences": []})
    tab.says("#overview", "IdenticalThe same bytes.")
    assert tab.ask("$('.block') === null")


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


@pytest.mark.parametrize("kind", ["verdicts", "survey", "comparison"])
def test_hostile_text_is_shown_as_text(tab, request, kind):
    data = request.getfixturevalue(kind)
    tab.show(data)
    _, known = tab.ask(EVERYTHING)
    if "wheels" in data:
        wheel = max(data["wheels"], key=lambda wheel: len(json.dumps(wheel)))
        documents = [{**data, "title": HOSTILE[3], "program": HOSTILE[0], "causes": {text: text for text in HOSTILE},
                      "wheels": [poisoned(wheel, text) for text in HOSTILE], "summary": HOSTILE,
                      "failures": [poisoned(group, text) for group in data.get("failures", [])[:1] for text in HOSTILE]}]
    else:
        documents = [{**poisoned(data, text), "schema": data["schema"]} for text in HOSTILE]
    texts, names = [], set()
    for document in documents:
        tab.show(document)
        more, others = tab.ask(EVERYTHING)
        texts += more
        names.update(others)
    assert names <= {*known, "details", "summary"}, "a text became markup"
    assert [text for text in SEEN if text not in "".join(texts)] == []
    assert len(texts) >= len(HOSTILE), "one took the place of another"
