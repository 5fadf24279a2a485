"""Selects which Java test classes the test runner ./check runs.

In this module, Java package and class names use slashes instead of dots, as in org/asaman/ArchitectureTest.
"""

import re

from harness import CHECKOUT

TEST_SOURCES = CHECKOUT / "src/test/java"
ROOT_PACKAGE = "org/asaman/"


def read_lines_without_comments(file):
    return re.findall(r"(?m)^[^#\n].*", (CHECKOUT / file).read_text())


def list_classes(pattern):
    """Returns the test classes whose paths match a glob pattern."""
    return {str(file.relative_to(TEST_SOURCES).with_suffix("")) for file in TEST_SOURCES.glob(f"{pattern}.java")}


def list_quick_classes():
    """Returns the quick Java test classes, which tools/tests/fast-tests.txt lists as glob patterns. A line with `!` excludes a class."""
    patterns = read_lines_without_comments("tools/tests/fast-tests.txt")
    classes = {name for pattern in patterns if not pattern.startswith("!") for name in list_classes(pattern)}
    return sorted(name for name in classes if f"!{name}" not in patterns)


def find_packages(files):
    """Returns the Java packages that contain any of `files`. The paths in `files` are relative to the repository's root."""
    return set(re.findall(r"(?m)^src/[a-z]+/[a-z]+/(org/asaman/.*)/[^/\n]*$", "\n".join(files)))


def list_main_packages():
    """Returns the Java packages in src/main that contain at least one class or resource."""
    files = [file for file in CHECKOUT.glob("src/main/**/*.*") if file.name != "package-info.java" and file.suffix != ".pyc"]
    return find_packages(str(file.relative_to(CHECKOUT)) for file in files)


def read_package_to_test_mapping():
    """Parses tools/tests/package-tests.txt, which assigns extra test classes to Java packages. Returns {package: glob patterns of classes}."""
    rows = [[ROOT_PACKAGE + word for word in line.split()] for line in read_lines_without_comments("tools/tests/package-tests.txt")]
    return {package: patterns for package, *patterns in rows}


def list_test_classes_for_packages(packages):
    """Returns the test classes that cover these Java packages: the tests inside each package, plus those in tools/tests/package-tests.txt."""
    listed_patterns = read_package_to_test_mapping()
    return {name for package in packages for pattern in [f"{package}/*Test", *listed_patterns.get(package, [])] for name in list_classes(pattern)}
