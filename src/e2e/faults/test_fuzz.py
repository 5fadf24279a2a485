"""Tests asaman's parsers by fuzzing them with Jazzer.

By default, a sixth of the parsers, chosen by the current commit's hash, are fuzzed for a few seconds each.
Pass `-k NAME` to fuzz a particular parser, or --long to fuzz every parser for five minutes.
Inputs that crash a parser are saved in src/test/fuzz/<parser name>, and the Java test FuzzTest replays them as regression tests.
After a run with --long, also save the inputs that the fuzzer has discovered:
    tar czf src/test/fuzz/corpus.tar.gz -C target/fuzz/corpus .
"""

import random
import re
import shutil

import pytest
from harness import CHECKOUT, seed
from harness.checkouts import find_built_program

pytestmark = pytest.mark.heavy

JAZZER_VERSION = "0.30.0"
PARSERS = re.findall(r"(?m)^  ([A-Z_]+)\(", (CHECKOUT / "src/test/java/org/asaman/fuzz/FuzzedParser.java").read_text())
SANITIZERS_PACKAGE = "com.code_intelligence.jazzer.sanitizers"
JAVA_ARGS = f"""-da:org.tomlj... -Xmx1500m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED
    --sun-misc-unsafe-memory-access=allow com.code_intelligence.jazzer.Jazzer --target_class=org.asaman.fuzz.FuzzerEntryPoint
    --disabled_hooks={SANITIZERS_PACKAGE}.ServerSideRequestForgery:{SANITIZERS_PACKAGE}.UnsafeSanitizer --instrumentation_includes=org.asaman.**
    --custom_hook_includes=org.asaman.** --keep_going=10 -timeout=60 -report_slow_units=1000 -rss_limit_mb=3000 -max_len=20000""".split()


def pytest_generate_tests(metafunc):
    options = metafunc.config.option
    metafunc.parametrize("parser", PARSERS if options.long or options.keyword else PARSERS[random.Random(seed()).randrange(6) :: 6])


@pytest.fixture(scope="module")
def compiled_fuzz_targets(workspace):
    """Compiles the fuzz targets against the built asaman.jar, in a separate directory because Maven may be running in the checkout."""
    program = find_built_program()
    download_command = '"$CHECKOUT/tools/mvn" -q -B -ntp -DoutputDirectory=jazzer dependency:copy -Dartifact=com.code-intelligence'
    workspace.run('ln -s "$CHECKOUT/src" .; cp -R "$CHECKOUT"/{pom.xml,.mvn} .')
    workspace.run(f"{download_command}:jazzer:{JAZZER_VERSION};"
                  f" {download_command}:jazzer-api:{JAZZER_VERSION} dependency:build-classpath -Dmdep.outputFile=libraries")
    classpath = f"jazzer/*:classes:src/test/resources:{program.folder}/asaman.jar:{workspace.read('libraries')}"
    fuzz_dir = workspace.at(CLASSPATH=classpath, PATH=f"{program.jdk}/bin:{workspace.env['PATH']}")
    fuzz_dir.run("javac -J-XX:TieredStopAtLevel=1 -proc:none -d classes -sourcepath src/test/java"
              " src/test/java/org/asaman/{fuzz/FuzzerEntryPoint,check/compare/diff/ElfFuzzSeedGenerator}.java")
    # Some fuzz targets compare asaman's parser with a Python library. Install those libraries now, outside the fuzzer's time limit.
    pins = re.findall(r'"(\w+==[\d.]+)"', fuzz_dir.read("src/test/java/org/asaman/fuzz/PythonReferenceParserClient.java"))
    fuzz_dir.run(["uv", "pip", "install", "--python", "python3", "--target", "target/oracle/fuzz", *pins])
    return fuzz_dir


@pytest.fixture(scope="module")
def fuzzing_seed_corpus(workspace, pytestconfig):
    """Unpacks the inputs saved from earlier fuzzing runs, which the fuzzer starts from, and returns their directory."""
    folder = workspace.at(CHECKOUT / "target/fuzz/corpus" if pytestconfig.option.long else "corpus")
    folder.run('tar xzf "$CHECKOUT/src/test/fuzz/corpus.tar.gz" --skip-old-files')
    return folder


def test_parser_does_not_crash_on_fuzzed_input(compiled_fuzz_targets, fuzzing_seed_corpus, project, pytestconfig, parser):
    """If a Python library parses the same format, the fuzzer also compares that library's result with asaman's for each input."""
    inputs, regressions, crashes = fuzzing_seed_corpus.at(parser), project.at(CHECKOUT / "src/test/fuzz" / parser), project.at("crashes")
    if parser == "ELF":
        compiled_fuzz_targets.run(["java", "org.asaman.check.compare.diff.ElfFuzzSeedGenerator", project / "seeds", inputs])
    options = [f"-max_total_time={300 if pytestconfig.option.long else 5}", f"--reproducer_path={project}", f"-artifact_prefix={crashes}/"]
    options.append(f"-seed={random.Random(seed()).randrange(1, 2**31)}")
    try:
        compiled_fuzz_targets.run(["java", f"-Dreader={parser}", f"-Djava.io.tmpdir={project}", *JAVA_ARGS, *options, inputs, regressions],
                                  re.compile(r"Done \d+ runs"))
    finally:
        saved_crashes = [shutil.copy(file, regressions) for file in crashes.path.iterdir()]
    assert saved_crashes == []
