#!/usr/bin/env python3
"""The documentation as a site: it builds without a warning, needs nothing from elsewhere, and every page fits its window.

Usage: site.py [SCREENSHOT_DIR [PAGE...]]
"""

import pathlib
import re
import subprocess
import sys
import tempfile

import report

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
FOREIGN = re.compile(r"""<(?:script|img|iframe|source)[^>]+src=["'](?:https?:)?//|<link[^>]+href=["'](?:https?:)?//""")

# On narrow windows the theme lets all of a page scroll sideways within itself; only tables and code may.
FITS = """[document.documentElement, document.querySelector('.content')].every(part => part.scrollWidth <= part.clientWidth)"""


def say(good, name):
    print(f"{'ok' if good else 'not ok'} site: {name}", flush=True)


def check_reports(tab, site):
    text = "".join(page.read_text() for page in site.glob("*.html"))
    for data in sorted(CHECKOUT.glob("docs/reports/*.json")):
        page = f"reports/{data.stem}.html"
        tab.open((site / page).as_uri())
        say(f'href="{page}"' in text and tab.ask("document.querySelector('.packages') !== null"), f"{page} is linked, and shows its packages")


def check_in_browser(site, pages, pictures):
    program = report.browser()
    if program is None:
        print("skip site: there is no Chromium")
        return
    with report.tab(program) as tab:
        for device, size in report.SIZES.items():
            tab.size(*size)
            wide = []
            for page in pages:
                tab.open(page.as_uri())
                if not tab.ask(FITS):
                    wide.append(page.stem)
                for scheme in ("light", "dark") if pictures else ():
                    tab.colours(scheme)
                    tab.picture(pictures / f"{page.stem}-{device}-{scheme}.png")
            say(not wide, f"every page fits a {device} {' '.join(wide)}".strip())
        check_reports(tab, site)
        say(tab.complaints == [], f"the browser has nothing to complain about {tab.complaints or ''}".strip())


def main(pictures=None, *names):
    with tempfile.TemporaryDirectory(prefix="asaman-site.") as folder:
        built = subprocess.run([CHECKOUT / "tools/site", folder], text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        print("".join(f"  | {line}\n" for line in built.stdout.splitlines()), end="")
        say(built.returncode == 0, "it is built without a warning")
        if built.returncode != 0:
            return
        pages = sorted(page for page in pathlib.Path(folder).glob("*.html") if not names or page.stem in names)
        foreign = [page.stem for page in pages if FOREIGN.search(page.read_text())]
        say(not foreign, f"no page loads anything from elsewhere {' '.join(foreign)}".strip())
        if pictures:
            pictures = pathlib.Path(pictures)
            pictures.mkdir(parents=True, exist_ok=True)
        check_in_browser(pathlib.Path(folder), pages, pictures)


if __name__ == "__main__":
    main(*sys.argv[1:])
