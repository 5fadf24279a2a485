"""A pytest plugin that measures the processor time of each test file, including the programs that its tests run.

A run ends with the most expensive files. The file target/processor-times.txt lists all of them, and each Java test class.
"""

import contextlib
import os
from collections import Counter
from pathlib import Path

import pytest

# The name of a report's property. Its value maps files to seconds.
PROPERTY = "processor_times"
MAX_PRINTED_FILES = 20
TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


def read_processor_seconds():
    """Returns the processor time of this process and its children. That includes running ones, such as the resident JVM."""
    seconds = sum(os.times()[:4])
    for status in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = status.read_text().rpartition(")")[2].split()
            if int(fields[1]) == os.getpid():
                seconds += sum(map(int, fields[11:15])) / TICKS_PER_SECOND
    return seconds


def get_times(report):
    """Returns {file: seconds} for a finished test. The reports before its teardown give no times."""
    return sum((Counter(times) for name, times in report.user_properties if name == PROPERTY and report.when == "teardown"), Counter())


def pytest_configure(config):
    config.pluginmanager.register(ProcessorTime())


class ProcessorTime:
    def __init__(self):
        self.start_seconds = 0
        self.seconds_by_file = Counter()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self):
        self.start_seconds = read_processor_seconds()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_makereport(self, item, call):
        if call.when == "teardown":
            item.user_properties.append((PROPERTY, {item.nodeid.partition("::")[0]: read_processor_seconds() - self.start_seconds}))

    def pytest_runtest_logreport(self, report):
        self.seconds_by_file.update(get_times(report))

    def pytest_terminal_summary(self, terminalreporter, config):
        if self.seconds_by_file:
            lines = [f"{seconds:7.1f}s  {file}" for file, seconds in self.seconds_by_file.most_common()]
            table = config.invocation_params.dir / "target/processor-times.txt"
            table.parent.mkdir(exist_ok=True)
            table.write_text("\n".join(lines) + "\n")
            terminalreporter.section("processor time")
            terminalreporter.write_line("\n".join([*lines[:MAX_PRINTED_FILES], f"all files: {table}"]))
