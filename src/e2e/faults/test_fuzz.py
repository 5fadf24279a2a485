"""Fuzzing of every reader.

The commit chooses a sixth of the readers, which get a few seconds each; -k chooses among all. With --long each gets five minutes.
What a reader did not survive is kept in src/test/fuzz/READER, where FuzzTest replays it. After a long run, keep the new inputs too:
    tar czf src/test/fuzz/corpus.tar.gz -C target/fuzz/corpus .
"""

import random
import re
import shutil

import pytest
from harness import CHECKOUT, seed

pytestmark = pytest.mark.heavy

JAZZER = "0.30.0"
READERS = re.findall(r"(?m)^  ([A-Z_]+)\(", (CHECKOUT / "src/test/java/org/asaman/fuzz/FuzzedParser.java").read_text())
SANITIZERS = "com.code_intelligence.jazzer.sanitizers"
FUZZER = f"""-da:org.tomlj... -Xmx1500m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED
    --sun-misc-unsafe-memory-access=allow com.code_intelligence.jazzer.Jazzer --target_class=org.asaman.fuzz.FuzzerEntryPoint
    --disabled_hooks={SANITIZERS}.ServerSideRequestForgery:{SANITIZERS}.UnsafeSanitizer --instrumentation_includes=org.asaman.**
    --custom_hook_includes=org.asaman.** --keep_going=10 -timeout=60 -report_slow_units=1000 -rss_limit_mb=3000 -max_len=20000""".split()


def pytest_generate_tests(metafunc):
    options = metafunc.config.option
    metafunc.parametrize("reader", READERS if options.long or options.keyword else READERS[random.Random(seed()).randrange(6) :: 6])


@pytest.fixture(scope="module")
def compiled(workspace):
    """The readers' test classes, compiled against the built program. Maven may be at work in the checkout, so this has a target/ of its own."""
    app, _, jdk = (CHECKOUT / ".tools/current").read_text().splitlines()
    fetch = '"$CHECKOUT/tools/mvn" -q -B -ntp -DoutputDirectory=jazzer dependency:copy -Dartifact=com.code-intelligence'
    workspace.run('ln -s "$CHECKOUT/src" .; cp -R "$CHECKOUT"/{pom.xml,.mvn} .')
    workspace.run(f"{fetch}:jazzer:{JAZZER}; {fetch}:jazzer-api:{JAZZER} dependency:build-classpath -Dmdep.outputFile=libraries")
    classes = f"jazzer/*:classes:src/test/resources:{CHECKOUT}/.tools/{app}/asaman.jar:{workspace.read('libraries')}"
    place = workspace.at(CLASSPATH=classes, PATH=f"{jdk}/bin:{workspace.env['PATH']}")
    place.run("javac -J-XX:TieredStopAtLevel=1 -proc:none -d classes -sourcepath src/test/java"
              " src/test/java/org/asaman/{fuzz/FuzzerEntryPoint,proof/compare/diff/ElfFuzzSeedGenerator}.java")
    # The reference parser would otherwise install these within the few seconds.
    pins = re.findall(r'"(\w+==[\d.]+)"', place.read("src/test/java/org/asaman/fuzz/PythonReferenceParserClient.java"))
    place.run(["uv", "pip", "install", "--python", "python3", "--target", "target/oracle/fuzz", *pins])
    return place


@pytest.fixture(scope="module")
def corpus(workspace, pytestconfig):
    """Inputs of earlier runs, which reach all parts of the readers."""
    folder = workspace.at(CHECKOUT / "target/fuzz/corpus" if pytestconfig.option.long else "corpus")
    folder.run('tar xzf "$CHECKOUT/src/test/fuzz/corpus.tar.gz" --skip-old-files')
    return folder


def test_every_input_is_read_or_refused(compiled, corpus, project, pytestconfig, reader):
    """Python reads the same input, where it can."""
    inputs, kept, crashes = corpus.at(reader), project.at(CHECKOUT / "src/test/fuzz" / reader), project.at("crashes")
    if reader == "ELF":
        compiled.run(["java", "org.asaman.proof.compare.diff.ElfFuzzSeedGenerator", project / "seeds", inputs])
    options = [f"-max_total_time={300 if pytestconfig.option.long else 5}", f"--reproducer_path={project}", f"-artifact_prefix={crashes}/"]
    options.append(f"-seed={random.Random(seed()).randrange(1, 2**31)}")
    try:
        compiled.run(["java", f"-Dreader={reader}", f"-Djava.io.tmpdir={project}", *FUZZER, *options, inputs, kept], re.compile(r"Done \d+ runs"))
    finally:
        found = [shutil.copy(file, kept) for file in crashes.path.iterdir()]
    assert found == []
