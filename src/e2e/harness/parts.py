"""A pytest plugin that selects tests according to the arguments of the test runner ./check.

`./check NAME` runs test_NAME.py and every test_NAME_*.py. Such a group of test files is called a part.
"""

import itertools
import os

import pytest

from harness import needs

# Tests have three tiers: "main" runs by default, "ci" runs in CI, and "all" runs in a full run.
# For each tier, this table lists the arguments of the test runner ./check that select its tests.
ARGUMENTS_BY_TIER = {"main": {"main", "all"}, "ci": {"ci", "rest", "all"}, "all": {"heavy", "rest", "all"}}


def get_topic_from_test_file_name(file):
    return file.stem.split("_")[1]


def get_tier_of_test(test):
    """Returns when this test runs: "main" (by default), "ci" (in CI) or "all" (in a full run).

    The result is "all" if the test has the marker `heavy`, or if its module lists one of its fixtures in the variable HEAVY.
    """
    heavy = test.get_closest_marker("heavy") or set(test.fixturenames) & getattr(test.module, "HEAVY", set())
    return "all" if heavy else "main" if test.get_closest_marker("main") else "ci"


def list_arguments_that_select_test(test):
    """Returns the arguments of the test runner ./check that select this test.

    `./check NAME` selects test_NAME.py. However, `./check ci` selects the tests that run in CI, and not test_ci.py.
    """
    if any(marker.kwargs.get("only") for marker in test.iter_markers("fast")):
        return {"fast"}
    return {
        *ARGUMENTS_BY_TIER[get_tier_of_test(test)],
        *({get_topic_from_test_file_name(test.path)} - {"ci"}),
        *(marker.name for marker in test.iter_markers("fast")),
    }


def is_repeated_by_another_test(test, tests):
    """Returns true if `tests` has the test that this test's marker `included_in` names."""
    names = {marker.args[0] for marker in test.iter_markers("included_in")}
    return bool(names) and any(other.path == test.path and other.name in names for other in tests)


def pytest_addoption(parser):
    parser.addoption("--part", action="append", default=[], help="a part, or one of fast, main, ci, heavy, rest and all")
    parser.addoption("--list", action="store_true", help="name the parts, and run nothing")
    parser.addoption("--long", action="store_true", help="run the long forms, without a time limit")
    parser.addoption("--needs", action="store_true", help="install what the tests need, name what is still missing, and run nothing")


def pytest_xdist_auto_num_workers():
    """Makes pytest-xdist start three workers for every two CPUs, because a typical test is idle for a third of its time."""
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
    items[:] = [test for test in items if list_arguments_that_select_test(test) & set(config.option.part)]
    items[:] = [test for test in items if not is_repeated_by_another_test(test, items)]
    items.sort(key=lambda test: not test.get_closest_marker("slow"))
    if config.option.needs:
        if items:
            needs.check_prerequisites(items, install=config.option.part != ["fast"])
        items.clear()
    if config.option.list:
        for file, group in itertools.groupby(sorted(items, key=lambda test: test.path), lambda test: test.path):
            tests = list(group)
            needed = ", ".join(sorted(set().union(*map(needs.list_prerequisites_of_test, tests))))
            tiers = ",".join(name for name in ARGUMENTS_BY_TIER if name in map(get_tier_of_test, tests))
            print(f"{get_topic_from_test_file_name(file):13}{tiers:9}{tests[0].module.__doc__.splitlines()[0]}{needed and f' Needs {needed}.'}")
        items.clear()


def pytest_sessionfinish(session):
    if (session.config.option.list or session.config.option.needs) and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
        session.exitstatus = pytest.ExitCode.OK
