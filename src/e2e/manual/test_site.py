"""The manual as a site."""

import re

import pytest
from harness import CHECKOUT
from harness.browser import SIZES, Tab

pytestmark = [pytest.mark.chromium, pytest.mark.heavy]
FOREIGN = re.compile(r"""<(?:script|img|iframe|source)[^>]+src=["'](?:https?:)?//|<link[^>]+href=["'](?:https?:)?//""")
# On narrow windows the theme lets all of a page scroll sideways within itself; only tables and code may.
FITS = "[document.documentElement, $('.content')].every(part => part.scrollWidth <= part.clientWidth)"


@pytest.fixture(scope="module")
def pages(workspace):
    """A warning fails the build."""
    workspace.run([CHECKOUT / "tools/site", workspace / "site"])
    return sorted(page for page in workspace.path.glob("site/**/*.html") if page.parent.name != "reports")


def test_it_is_built_without_a_warning(pages):
    assert {page.stem for page in pages} >= {page.stem for page in CHECKOUT.glob("docs/*/*.md")} | {"index", "rules"}


def test_no_page_loads_anything_from_elsewhere(pages):
    assert [page.name for page in pages if FOREIGN.search(page.read_text())] == []


@pytest.mark.parametrize("device", SIZES)
def test_every_page_fits_its_window(pages, browser, device):
    with Tab(browser) as tab:
        tab.size(*SIZES[device])
        for page in pages:
            tab.open(page)
            assert tab.ask(FITS), page.name


@pytest.mark.parametrize("name", sorted(data.stem for data in CHECKOUT.glob("docs/reports/*.json")))
def test_a_report_is_linked_and_shows_its_packages(workspace, pages, browser, name):
    assert any(f'href="../reports/{name}.html"' in page.read_text() for page in pages)
    with Tab(browser) as tab:
        tab.open(workspace / f"site/reports/{name}.html")
        assert tab.ask("$('.packages') !== null")
