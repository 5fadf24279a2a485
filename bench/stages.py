"""Where the time of a run goes: what `asaman -v` tells, with the moment at which it tells it."""

import shutil
import statistics
import subprocess
import time

from measure import EPOCH

STAGES = {
    "start": "the program starts, and looks at the interpreter and pip's configuration",
    "fetch": "sdists are fetched or read, and unpacked into the store",
    "resolve": "build requirements are resolved as of the sdist's date",
    "environment": "their wheels are fetched and installed",
    "build": "a new environment is compiled and laid out; in the sandbox Python starts, imports the backend and runs it",
    "check": "the wheel is checked, and written canonically",
}


def stages(command):
    """Seconds of each stage, of all packages together; more than one runs at a time."""
    seconds = dict.fromkeys(STAGES, 0.0)
    began = time.monotonic()
    process = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    running = {}
    fetched = None
    for line in process.stdout:
        now = time.monotonic()
        word, _, subject = line.rstrip("\n").partition("  ")
        if word == "fetch":
            fetched = fetched or now
        elif word in STAGES or word == "built" and "  " in subject:
            if not running:
                seconds["start"], seconds["fetch"] = fetched - began, now - fetched
            subject = subject.strip().partition("  ")[0]
            stage, since = running.get(subject, (None, now))
            if stage:
                seconds[stage] += now - since
            running[subject] = (word if word in STAGES else None, now)
    if process.wait() != 0:
        raise SystemExit("asaman failed: %s" % command)
    return seconds, time.monotonic() - began


def text(builds, runs):
    columns = {}
    for sources in (builds.sources[:2], builds.sources):
        number = "one build" if len(sources) == 2 else "%d builds" % (len(sources) // 2)
        cold, warm = [], []
        for run in range(runs):
            store = builds.work / "stages"
            shutil.rmtree(store, ignore_errors=True)
            command = [builds.bench.asaman, "-v", "-o", builds.work / "ours", "--cache-dir", store, *sources]
            cold.append(stages(command))
            warm.append(stages([*command, "--source-date-epoch", EPOCH + 100 + run]))
        columns.update({number + ", cold": cold, number + ", warm": warm})
    lines = ["| seconds | %s |" % " | ".join(columns), "| --- |" + " --- |" * len(columns)]
    for stage, meaning in STAGES.items():
        medians = [statistics.median(seconds[stage] for seconds, _ in rows) for rows in columns.values()]
        lines.append("| %s: %s | %s |" % (stage, meaning, " | ".join("%.2f" % median for median in medians)))
    lines.append("| wall, of the whole run | %s |" % " | ".join("%.2f" % statistics.median(wall for _, wall in rows) for rows in columns.values()))
    return "Where the time goes. Stages of several packages run side by side, so that they add up to more than the wall time.\n\n" + "\n".join(lines)
