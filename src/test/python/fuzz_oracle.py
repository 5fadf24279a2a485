"""Answers what a fuzzer asks of Python: a line of JSON each, `["packaging" | "pip" | "archive" | "toml", question]`.

Needs packaging and pip of the versions that the other oracles name on PYTHONPATH, and tomli for TOML 1.1.
"""

import contextlib
import io
import json
import logging
import os
import sys
import warnings

import archive_oracle
import packaging_oracle
import pip_requirements_oracle
import tomli
from pip._internal.network.session import PipSession


def no_network(*_, **__):
    raise OSError("there is no network")


def pip(folder):
    os.chdir(folder)
    with contextlib.redirect_stderr(io.StringIO()):  # where optparse writes its usage
        return pip_requirements_oracle.answer(folder)


def archive(path):
    try:
        return dict(archive_oracle.members(path))
    except Exception as error:
        return {"error": repr(error)}


def toml(text):
    try:
        tomli.loads(text)
        return True
    except (tomli.TOMLDecodeError, RecursionError):
        return False


if __name__ == "__main__":
    logging.disable()
    warnings.simplefilter("ignore")
    PipSession.request = no_network
    KINDS = {"packaging": packaging_oracle.answer, "pip": pip, "archive": archive, "toml": toml}
    for line in sys.stdin:
        kind, question = json.loads(line)
        print(json.dumps(KINDS[kind](question)), flush=True)
