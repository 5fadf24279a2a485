"""Chooses tests for ./check. The part NAME is the file test_NAME.py, with every test_NAME_*.py."""

import itertools
import os

import pytest

from harness import needs

# The names that choose the tests of each set.
SETS = {"main": {"main", "all"}, "ci": {"ci", "rest", "all"}, "all": {"heavy", "rest", "all"}}


def part_of(file):
    return file.stem.split("_")[1]


def set_of(test):
    """A file names its heavy fixtures in HEAVY."""
    heavy = test.get_closest_marker("heavy") or set(test.fixturenames) & getattr(test.module, "HEAVY", set())
    return "all" if heavy else "main" if test.get_closest_marker("main") else "ci"


def names_of(test):
    """The name ci means the set, so it chooses no heavy test of test_ci.py."""
    return {*SETS[set_of(test)], *({part_of(test.path)} - {"ci"}), *(marker.name for marker in test.iter_markers("fast"))}


def pytest_addoption(parser):
    parser.addoption("--part", action="append", default=[], help="a part, or one of fast, main, ci, heavy, rest and all")
    parser.addoption("--list", action="store_true", help="name the parts, and run nothing")
    parser.addoption("--long", action="store_true", help="run the long forms, without a time limit")
    parser.addoption("--needs", action="store_true", help="install what the tests need, name what is still missing, and run nothing")


def pytest_xdist_auto_num_workers():
    """A test waits for a third of its time."""
    return (len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count()) * 3 // 2


@pytest.hookimpl(wrapper=True)
def pytest_cmdline_main(config):
    options = config.option
    options.part = options.part or ["all" if options.keyword or options.markexpr or options.list else "main"]
    if options.needs and (options.list or options.collectonly):
        options.part = []
    if options.list or options.needs:
        options.collectonly, options.verbose = True, -2
    if options.long:
        options.timeout = 0
    return (yield)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    items[:] = [test for test in items if names_of(test) & set(config.option.part)]
    items.sort(key=lambda test: not test.get_closest_marker("slow"))
    if config.option.needs:
        if items:
            needs.provide(items, install=config.option.part != ["fast"])
        items.clear()
    if config.option.list:
        for file, group in itertools.groupby(sorted(items, key=lambda test: test.path), lambda test: test.path):
            tests = list(group)
            needed, sets = ", ".join(sorted(set().union(*map(needs.of, tests)))), ",".join(name for name in SETS if name in map(set_of, tests))
            print(f"{part_of(file):13}{sets:9}{tests[0].module.__doc__.splitlines()[0]}{needed and f' Needs {needed}.'}")
        items.clear()


def pytest_sessionfinish(session):
    if (session.config.option.list or session.config.option.needs) and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
        session.exitstatus = pytest.ExitCode.OK
