"""Selects tests by the arguments of ./check. The argument NAME selects test_NAME.py and every test_NAME_*.py, which form a "part"."""

import itertools
import os

import pytest

from harness import needs

# Each test belongs to one of three sets. This table maps each set to the arguments of ./check that select it.
SETS = {"main": {"main", "all"}, "ci": {"ci", "rest", "all"}, "all": {"heavy", "rest", "all"}}


def part_name(file):
    return file.stem.split("_")[1]


def set_name(test):
    """Returns the key in SETS for a test. A test is also heavy if it uses a fixture that its module lists in HEAVY."""
    heavy = test.get_closest_marker("heavy") or set(test.fixturenames) & getattr(test.module, "HEAVY", set())
    return "all" if heavy else "main" if test.get_closest_marker("main") else "ci"


def selecting_arguments(test):
    """Returns the arguments of ./check that select this test. The argument `ci` always means CI's set, and never the file test_ci.py."""
    if any(marker.kwargs.get("only") for marker in test.iter_markers("fast")):
        return {"fast"}
    return {*SETS[set_name(test)], *({part_name(test.path)} - {"ci"}), *(marker.name for marker in test.iter_markers("fast"))}


def pytest_addoption(parser):
    parser.addoption("--part", action="append", default=[], help="a part, or one of fast, main, ci, heavy, rest and all")
    parser.addoption("--list", action="store_true", help="name the parts, and run nothing")
    parser.addoption("--long", action="store_true", help="run the long forms, without a time limit")
    parser.addoption("--needs", action="store_true", help="install what the tests need, name what is still missing, and run nothing")


def pytest_xdist_auto_num_workers():
    """Starts three workers for every two processors, because a typical test is idle for a third of its time."""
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
    items[:] = [test for test in items if selecting_arguments(test) & set(config.option.part)]
    items.sort(key=lambda test: not test.get_closest_marker("slow"))
    if config.option.needs:
        if items:
            needs.check_prerequisites(items, install=config.option.part != ["fast"])
        items.clear()
    if config.option.list:
        for file, group in itertools.groupby(sorted(items, key=lambda test: test.path), lambda test: test.path):
            tests = list(group)
            needed = ", ".join(sorted(set().union(*map(needs.declared_by, tests))))
            sets = ",".join(name for name in SETS if name in map(set_name, tests))
            print(f"{part_name(file):13}{sets:9}{tests[0].module.__doc__.splitlines()[0]}{needed and f' Needs {needed}.'}")
        items.clear()


def pytest_sessionfinish(session):
    if (session.config.option.list or session.config.option.needs) and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
        session.exitstatus = pytest.ExitCode.OK
