"""Tests the documentation website that tools/site builds."""

import re

import pytest
from harness import CHECKOUT
from harness.browser import WINDOW_SIZES, Tab

pytestmark = [pytest.mark.chromium, pytest.mark.heavy]
EXTERNAL_RESOURCE = re.compile(r"""<(?:script|img|iframe|source)[^>]+src=["'](?:https?:)?//|<link[^>]+href=["'](?:https?:)?//""")
# This JavaScript expression is true if the page needs no horizontal scrolling; only tables and code blocks may scroll.
# It also measures the `.content` element, because in a narrow window the Sphinx theme scrolls that element instead of the page.
PAGE_FITS_WINDOW_JS = "[document.documentElement, $('.content')].every(part => part.scrollWidth <= part.clientWidth)"


@pytest.fixture(scope="module")
def built_site_pages(workspace):
    """Builds the documentation site and returns its HTML files. Any Sphinx warning fails the build."""
    workspace.run([CHECKOUT / "tools/site", workspace / "site"])
    return sorted(workspace.path.glob("site/**/*.html"))


def test_site_builds_every_page_without_warnings(built_site_pages):
    assert {page.stem for page in built_site_pages} >= {page.stem for page in CHECKOUT.glob("docs/*/*.md")} | {"index", "rules"}


def test_site_pages_load_no_external_resources(built_site_pages):
    assert [page.name for page in built_site_pages if EXTERNAL_RESOURCE.search(page.read_text())] == []


@pytest.mark.parametrize("device", WINDOW_SIZES)
def test_site_pages_fit_window_without_horizontal_scrolling(built_site_pages, browser, device):
    with Tab(browser) as tab:
        tab.resize_window(*WINDOW_SIZES[device])
        for page in built_site_pages:
            tab.open_file(page)
            assert tab.evaluate(PAGE_FITS_WINDOW_JS), page.name
