"""Copies of this checkout."""

import shutil

from harness import CHECKOUT


def copy_checkout(folder, built=False):
    """What the program and its Python package are made of. With `built`, also what a first start made of it."""
    folder.run('cp -Rp "$CHECKOUT"/{asaman,asaman-generate,package,pom.xml,pyproject.toml,.mvn,.gitignore,tools,README.md,CHANGELOG.md,LICENSE} .')
    folder.at("src").run('cp -Rp "$CHECKOUT"/src/{main,python} .')
    if built:
        for name in (CHECKOUT / ".tools/current").read_text().splitlines()[:2]:
            # A class archive is large, and works only where it was made.
            shutil.copytree(CHECKOUT / ".tools" / name, folder / ".tools" / name, ignore=shutil.ignore_patterns("*.jsa"))
        shutil.copy2(CHECKOUT / ".tools/current", folder / ".tools")
    return folder
