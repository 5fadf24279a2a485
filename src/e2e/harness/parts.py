"""Chooses tests for ./check. The part NAME is the file test_NAME.py, with every test_NAME_*.py."""

import itertools

import pytest

from harness import needs


def part_of(file):
    return file.stem.split("_")[1]


def set_of(test):
    return "main" if test.get_closest_marker("main") else "rest"


def names_of(test):
    return {"all", set_of(test), part_of(test.path), *(marker.name for marker in test.iter_markers("fast"))}


def pytest_addoption(parser):
    parser.addoption("--part", action="append", default=[], help="a part, or one of fast, main, rest and all")
    parser.addoption("--list", action="store_true", help="name the parts, and run nothing")
    parser.addoption("--long", action="store_true", help="run the long forms, without a time limit")


@pytest.hookimpl(wrapper=True)
def pytest_cmdline_main(config):
    options = config.option
    options.part = options.part or ["all" if options.keyword or options.markexpr or options.list else "main"]
    if options.list:
        options.collectonly, options.verbose = True, -2
    if options.long:
        options.timeout = 0
    return (yield)


def pytest_collection_modifyitems(config, items):
    items[:] = [test for test in items if names_of(test) & set(config.option.part)]
    items.sort(key=lambda test: not test.get_closest_marker("slow"))
    if config.option.list:
        for file, tests in itertools.groupby(sorted(items, key=lambda test: test.path), lambda test: test.path):
            first, *_ = tests = list(tests)
            needed = ", ".join(sorted(set().union(*map(needs.of, tests))))
            print(f"{part_of(file):13}{set_of(first)}  {first.module.__doc__.splitlines()[0]}{needed and f' Needs {needed}.'}")
        items.clear()


def pytest_sessionfinish(session):
    if session.config.option.list and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
        session.exitstatus = pytest.ExitCode.OK
