"""A pytest plugin that prints a line for each finished test file and for each failure. It is disabled by -v and -q."""

import threading
import time
from collections import Counter, defaultdict
from dataclasses import dataclass, field

import pytest

from harness import processor_time

# If a pytest-xdist worker crashes, the report for its test has this value in `report.when`, and no "teardown" report follows.
CRASH_PHASE = "???"


def pytest_addoption(parser):
    parser.addini("progress_interval", "seconds of silence after which the running tests are named", type="float", default=180.0)


def pytest_sessionstart(session):
    config = session.config
    if config.option.verbose == 0 and not hasattr(config, "workerinput"):
        config.pluginmanager.register(Progress(config))


def path_from_nodeid(nodeid):
    return nodeid.partition("::")[0]


def format_elapsed_time(start):
    seconds = round(time.monotonic() - start)
    return f"{seconds}s" if seconds < 120 else f"{seconds // 60}m{seconds % 60:02}s"


@dataclass
class FileResult:
    start: float = field(default_factory=time.monotonic)
    outcomes: Counter = field(default_factory=Counter)
    processor_seconds: float = 0


class Progress:
    def __init__(self, config):
        self.config = config
        self.terminal = config.pluginmanager.get_plugin("terminalreporter")
        self.terminal.showfspath = False
        self.collected_tests, self.finished_tests = set(), set()
        self.running_tests = {}  # Maps the ID of each running test to its start time.
        self.results = defaultdict(FileResult)
        self.last_output = time.monotonic()
        self.output_lock, self.end_of_run = threading.Lock(), threading.Event()

    def pytest_collection_finish(self, session):
        self.collected_tests.update(test.nodeid for test in session.items)

    def pytest_xdist_node_collection_finished(self, ids):
        self.collected_tests.update(ids)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtestloop(self):
        heartbeat = threading.Thread(target=self.print_running_tests_when_output_stalls, daemon=True)
        heartbeat.start()
        try:
            return (yield)
        finally:
            self.end_of_run.set()
            heartbeat.join()

    @pytest.hookimpl(wrapper=True)
    def pytest_report_teststatus(self):
        category, letter, word = yield
        if not self.end_of_run.is_set():
            # Return an empty status letter, so that pytest counts the result but does not print its usual progress dot.
            return category, "", ""
        # Always use the label SKIPPED. pytest's summary applies the first label to all skipped tests, even if it contains a subtest's name.
        return category, letter, "SKIPPED" if category == "skipped" else word

    def pytest_runtest_logstart(self, nodeid):
        self.running_tests[nodeid] = time.monotonic()
        self.results.setdefault(path_from_nodeid(nodeid), FileResult())

    def pytest_runtest_logreport(self, report):
        category, _, _ = self.config.hook.pytest_report_teststatus(report=report, config=self.config)
        file = path_from_nodeid(report.nodeid)
        if category:
            self.results[file].outcomes[category] += 1
        self.results[file].processor_seconds += processor_time.get_times(report)[file]
        if report.failed:
            subtest = f" [{report.context.msg}]" if isinstance(report, pytest.SubtestReport) else ""
            self.print_progress_line(f"{category.upper()} {report.nodeid}{subtest}", red=True)
        if report.when in ("teardown", CRASH_PHASE):
            self.record_finished_test(report.nodeid)

    def record_finished_test(self, nodeid):
        self.running_tests.pop(nodeid, None)
        self.finished_tests.add(nodeid)
        file = path_from_nodeid(nodeid)
        if file not in map(path_from_nodeid, self.collected_tests - self.finished_tests):
            result = self.results[file]
            counts = ", ".join(f"{count} {category}" for category, count in sorted(result.outcomes.items()))
            self.print_progress_line(f"{file}  {counts} in {format_elapsed_time(result.start)}, {result.processor_seconds:.0f}s of processor time")

    def print_running_tests_when_output_stalls(self):
        """Lists the running tests after a long silence, so that a slow test does not look like a hang."""
        interval = self.config.getini("progress_interval")
        while not self.end_of_run.wait(interval / 10):
            tests = [f"{nodeid} ({format_elapsed_time(start)})" for nodeid, start in self.running_tests.copy().items()]
            if tests and time.monotonic() - self.last_output >= interval:
                self.print_progress_line(f"still running: {', '.join(tests)}")

    def print_progress_line(self, text, **markup):
        with self.output_lock:
            self.terminal.write_line(f"[{100 * len(self.finished_tests) // len(self.collected_tests):3}%] {text}", **markup)
            self.terminal.flush()
            self.last_output = time.monotonic()
