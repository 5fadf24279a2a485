"""How tools/site makes pages of these files. They are written to be read as they are too, so all that is the site's own is here."""

import re

from sphinx import addnodes
from sphinx.transforms import SphinxTransform

project = html_title = "asaman"
extensions = ["myst_parser"]
myst_heading_anchors = 4
highlight_language = "none"
smartquotes = False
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
    """A link that shows the name of a file shows the page's title."""

    default_priority = 1

    def apply(self):
        for link in self.document.findall(addnodes.pending_xref):
            if link.astext().endswith(".md"):
                link.clear()
                link["refexplicit"] = False

def setup(app):
    app.connect("source-read", navigate)
    app.add_transform(Links)
