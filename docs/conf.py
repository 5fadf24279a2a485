"""How tools/site makes pages of these files. They are written to be read as they are too, so all that is the site's own is here."""

import re
import sys
from pathlib import Path

from docutils import nodes
from sphinx import addnodes
from sphinx.transforms import SphinxTransform

sys.path.insert(0, str(Path(__file__).parent))

project = html_title = "asaman"
extensions = ["myst_parser", "report_pages"]
myst_heading_anchors = 4
highlight_language = "none"
smartquotes = False
# Released versions print the paths of the last three, which now only point to their topics.
exclude_patterns = ["reports", "ci.md", "ci-details.md", "native.md"]
html_theme = "furo"
html_static_path = ["static"]
html_css_files = ["site.css"]
html_copy_source = html_use_index = False
html_show_copyright = False

def navigate(app, page, text):
    """The sections of the first page are the groups of the navigation."""
    if page == "index":
        for section in text[0].split("\n## ")[1:]:
            group, pages = section.partition("\n")[0], re.findall(r"\(([\w/-]+)\.md\)", section)
            text[0] += "\n".join(["", "```{toctree}", ":hidden:", f":caption: {group}", "", *pages, "```", ""])

class Links(SphinxTransform):
    """A link that shows the name of a file shows the page's title, and one to a report's data opens its page."""

    default_priority = 1

    def apply(self):
        for link in self.document.findall(addnodes.pending_xref):
            if link.astext().endswith(".md"):
                link.clear()
                link["refexplicit"] = False
        for link in list(self.document.findall(addnodes.download_reference)):
            if link["reftarget"].removeprefix("../").startswith("reports/"):
                page = link["reftarget"].removesuffix(".json") + ".html"
                link.replace_self(nodes.reference("", "", *link.children, refuri=page, internal=True))

def setup(app):
    app.connect("source-read", navigate)
    app.add_transform(Links)
