package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.COPY;
import static org.asaman.check.update.HostedPackageFixture.MARKER;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.stream.Stream;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the reason that `asaman review` gives each file, and so the evidence behind each fact.
final class UpdateReasonsTest extends UpdateReasonsTestBase {
  @Test
  void givesEveryFileOfAnHonestUpdateAReason() throws Exception {
    uploadAndStart(commit("1.0"));

    assertThat(review(commit("1.1"), "passed"))
        .containsExactlyInAnyOrder(
            "demo.py commit",
            "module.py rule",
            "demo-1.1.dist-info/METADATA rule",
            "demo-1.1.dist-info/RECORD rule",
            "demo-1.1.dist-info/WHEEL rule");
    assertExitCode(0, runReview("-v"), "passed, commit: 1 file", "passed, rule own-record: 1 file");
  }

  private static Upload generate(Upload upload, String module, String words) {
    return upload
        .withWheelFile("pkg/stem.py", "import re\n" + module)
        .withWheelFile("pkg/data/words.txt", words);
  }

  @Test
  void leavesGeneratedFilesUncheckedUnlessStrictOrAccepted() throws Exception {
    uploadAndStart(generate(commitPackage("1.0"), "A = re.compile('a')\n", "ing\n"));

    Upload update =
        generate(commitPackage("1.1"), "B = re.compile('b')\n", "ing\ned\n")
            .withWheelFile("pkg/data/more.txt", "s\n");
    assertThat(review(update, "unchecked"))
        .contains(
            "pkg/stem.py generated",
            "pkg/data/words.txt generated",
            "pkg/data/more.txt new-generated");
    assertThat(row.path("unchecked").asString()).isEqualTo("generated");
    assertExitCode(
        0, runReview("-v"), "3 generated files", "unchecked, generated: 2 files", "pkg/stem.py");
    assertExitCode(1, runReview("--strict"), "pkg/stem.py is not in the commit");

    String pattern =
        "version = 1\n[[accepted.demo]]\nreason = 'made'\ncheck = 'repository'\npaths = 'pkg/**'\n";
    project.write("asaman-accepted.toml", pattern);
    assertThat(review("unchecked")).contains("pkg/stem.py pattern");
    assertExitCode(0, runReview("--strict"), "3 allowed files");

    Files.delete(project.app.resolve("asaman-accepted.toml"));
    assertExitCode(0, runReview("--strict", "--accept", "--reason", "read"));
    assertThat(review("passed")).contains("pkg/stem.py accepted");
  }

  @Test
  void patternAlsoCoversAFileOfAReleaseWithoutATag() throws Exception {
    uploadAndStart(commitPackage("1.0"));
    project.write(
        "asaman-accepted.toml",
        "version = 1\n[[accepted.demo]]\nreason = 'made'\ncheck = 'repository'\npaths = 'pkg/*.js'\n");
    Upload update = commitPackage("1.1").append("pkg/a.js", "1").withWheelFile("pkg/a.js", "1");
    demo.host.git("team/demo", "tag", "-d", "v1.1");

    assertThat(review(update, "unchecked")).contains("pkg/a.js pattern");
  }

  @Test
  void stopsGeneratedFileThatCanDoMore() throws Exception {
    uploadAndStart(
        generate(commitPackage("1.0"), "", "ing\n")
            .withWheelFile("pkg/data/b.txt", "a\n")
            .withWheelFile("pkg/data/c.txt", "a\n")
            .withWheelFile("pkg/page.html", "<p>{{ a }}</p>")
            .withWheelFile("pkg/run.sh", "a\n")
            .withWheelFile("demo-1.0.data/scripts/tool", "a\n")
            .requiring("helper"));

    Upload update =
        generate(commitPackage("1.1"), PRINT, "import os\n")
            .withWheelFile("pkg/data/b.txt", "\0")
            .withWheelFile("pkg/data/c.txt", "cos\nsystem\n(S'true'\ntR.")
            .withWheelFile("pkg/data/new.json", "{}")
            .withWheelFile("pkg/data/new.py", "")
            .withWheelFile("pkg/new.txt", "a\n")
            .withWheelFile("pkg/page.html", "<p>{{ b }}</p>")
            .withWheelFile("pkg/run.sh", "b\n")
            .withWheelFile("demo-1.1.data/scripts/tool", "b\n")
            .requiring("marker; extra == 'more'");
    assertThat(review(update, "stopped"))
        .filteredOn(file -> file.endsWith(" unexplained"))
        .hasSize(11);
    assertThat(runReview("--format", "markdown").out())
        .contains("[[accepted.demo]]")
        .doesNotContain("paths =");
  }

  @Test
  void takesNothingFromAnOldFileThatMatchedItsCommit() throws Exception {
    uploadAndStart(
        commitPackage(
                "1.0", "pkg/fixed.py", "A = 1\n", "pkg/gone.py", "A = 1\n", "pkg/a.txt", "1\n")
            .withWheelFile("pkg/made.py", "A = 1\n"));
    demo.host.git("team/demo", "rm", "-q", "pkg/gone.py");

    Upload update =
        commitPackage("1.1", "pkg/fixed.py", "A = 2\n", "pkg/a.txt", "1\n")
            .withWheelFile("pkg/fixed.py", "A = 1\n")
            .withWheelFile("pkg/gone.py", "A = 1\n")
            .withWheelFile("pkg/a.txt", "2\n")
            .withWheelFile("pkg/made.py", "A = 1\n");
    assertThat(review(update, "stopped"))
        .contains(
            "pkg/fixed.py unexplained",
            "pkg/gone.py unexplained",
            "pkg/a.txt unexplained",
            "pkg/made.py unchanged");
  }

  @Test
  void leavesAnEditedFileUncheckedIfItsSourceHasChanged() throws Exception {
    uploadAndStart(
        commitPackage("1.0", "pkg/a.py", "A = 1\n").withWheelFile("pkg/a.py", "A = 0\n"));

    assertThat(
            review(
                commitPackage("1.1", "pkg/a.py", "A = 1\n").withWheelFile("pkg/a.py", "A = 0\n"),
                "passed"))
        .contains("pkg/a.py unchanged");
    assertThat(
            review(
                commitPackage("1.2", "pkg/a.py", "A = 2\n").withWheelFile("pkg/a.py", "A = 0\n"),
                "unchecked"))
        .contains("pkg/a.py generated");
  }

  @Test
  void takesNothingFromADeletedRelease() throws Exception {
    project.write(HostedProjectFixture.SETTINGS, "[verify.repositories]\ndemo = '" + REAL + "'\n");
    Upload old = uploadAndStart(generate(commitPackage("1.0"), "", "a\n"));
    demo.delete(old.wheel);

    Upload update = generate(commitPackage("1.1", "pkg/fetch.py", "import socket\n"), "", "b\n");
    assertThat(review(update, "stopped"))
        .contains("pkg/stem.py unexplained", "pkg/data/words.txt unexplained");
    assertThat(row.path("news").toString()).contains("first-network-use");
  }

  @Test
  void takesNoGeneratedFileFromAReleaseWhoseSdistIsGone() throws Exception {
    Upload old = uploadAndStart(generate(commitPackage("1.0"), "", "a\n"));
    demo.delete(old.sdist);

    assertThat(review(generate(commitPackage("1.1"), "A = 1\n", "b\n"), "stopped"))
        .contains("pkg/stem.py unexplained", "pkg/data/words.txt unexplained");
  }

  @Test
  void buildsTheSdistIfOnlyPipTakesTheWheel() throws Exception {
    uploadAndStart(commit("1.0"));

    assertThat(review(commit("1.1").wheelFor("PY3-NONE-ANY").append("notes.txt", "a\n"), "stopped"))
        .contains("sdist:notes.txt unexplained");
  }

  @Test
  void takesNoGeneratedFileFromAnUnhashedReleaseOfTheSameWeek() throws Exception {
    Upload _ = commitPackage("0.9").upload();
    Upload _ = generate(commitPackage("1.0"), "", "a\n").recent().upload();
    project.write("requirements.txt", "demo==1.0\n");
    project.commit();
    Upload _ = generate(commitPackage("1.1"), "", "a\n").recent().upload();
    project.write("requirements.txt", "demo==1.1\n");

    assertThat(review("stopped")).contains("pkg/stem.py unexplained");
  }

  /// Returns a release whose build settings say exactly which modules its wheel has.
  private Upload commitWithHatch(String version, String... files) throws Exception {
    Upload upload =
        demo.release(version)
            .replace(
                "pyproject.toml",
                "[build-system]\nrequires = ['hatchling']\nbuild-backend = 'hatchling.build'\n[project]\nname = 'demo'\nversion = '"
                    + version
                    + "'\n[tool.hatch.build.targets.wheel]\ninclude = ['pkg', 'demo.py', 'module.py']\nexclude = ['pkg/debug.py']\n")
            .append("pkg/__init__.py", "")
            .withWheelFile("pkg/__init__.py", "");
    Stream.of(files).forEach(file -> upload.append(file, "A = 1\n"));
    return upload.commitTo(REAL);
  }

  @Test
  void stopsAModuleThatIsLeftOutOrAddedAgainstTheBuildSettings() throws Exception {
    uploadAndStart(commitWithHatch("1.0", "pkg/debug.py", "pkg/unused.py"));

    Upload update =
        commitWithHatch("1.1", "pkg/debug.py", "pkg/unused.py", "pkg/fix.py", "pkg/tests/test_a.py")
            .withWheelFile("pkg/debug.py", "A = 1\n");
    assertThat(review(update, "stopped"))
        .contains("pkg/debug.py unexplained", "pkg/fix.py unexplained")
        .filteredOn(file -> file.endsWith("unexplained"))
        .hasSize(2);
  }

  @Test
  void givesNoExcuseToAFileThatHidesAModule() throws Exception {
    uploadAndStart(commitPackage("1.0").withWheelFile("pkg/core/__init__.py", MARKER));

    Upload update =
        commitPackage("1.1", "pkg/core.py", "A = 1\n")
            .withWheelFile("pkg/core/__init__.py", MARKER);
    assertThat(review(update, "stopped")).contains("pkg/core/__init__.py hides-module");
  }

  @Test
  void explainsOnlyAStatedVersionOrCommit() throws Exception {
    String[] files = {"pkg/a.py", "LIMIT = 1.0\n", "pkg/b.py", "revision = ''\n"};
    Upload old = commitPackage("1.0", files);
    uploadAndStart(old.withWheelFile("pkg/b.py", "revision = '" + old.commit + "'\n"));

    Upload update = commitPackage("9.0", files).withWheelFile("pkg/a.py", "LIMIT = 9.0\n");
    assertThat(
            review(
                update.withWheelFile("pkg/b.py", "revision = '" + update.commit + "'\n"),
                "stopped"))
        .contains("pkg/a.py unexplained", "pkg/b.py rule");
    // A stamp does not make its file a generated one.
    assertThat(
            review(
                commitPackage("9.1", files).withWheelFile("pkg/b.py", "revision = ''\n" + MARKER),
                "stopped"))
        .contains("pkg/b.py unexplained");
  }

  @Test
  void readsNoFurtherWheelOnceAnotherPlatformHasNewMachineCode() throws Exception {
    uploadAndStart(compiled("1.0", ""));
    project.lock(compiled("1.1", "").withWheelFile("_fast.so", BINARY + "1.0").upload());
    addHash(demo.release("1.1").wheelFor("py3-none-macosx_11_0_arm64").uploadWheel().wheel);
    addHash(
        demo.release("1.1")
            .wheelFor(WINDOWS)
            .withWheelFile("_fast.so", BINARY + "new")
            .uploadWheel()
            .wheel);

    assertThat(review("unchecked")).contains("_fast.so machine-code", "unread-wheel");
  }

  @Test
  void leavesMachineCodeUncheckedEvenIfStrict() throws Exception {
    uploadAndStart(compiled("1.0", ""));
    project.lock(compiled("1.1", "").append("notes.txt", "a\n").upload());
    addHash(demo.release("1.1").wheelFor(WINDOWS).withMarker().uploadWheel().wheel);
    project.replace("requirements.txt", "\n", " --hash=sha256:" + "0".repeat(64) + "\n");

    assertThat(review("unchecked"))
        .contains(
            "_fast.so machine-code",
            "unread-wheel",
            "missing-file",
            "sdist:notes.txt machine-code-source");
    assertExitCode(0, runReview(), "a hash without a file, machine code");
    assertThat(runReview("--strict").out()).doesNotContain("_fast.so", "notes.txt is");
  }

  @Test
  void stopsNewCodeBesideMachineCode() throws Exception {
    uploadAndStart(compiled("1.0", "").append("fast.c", "int a;\n"));

    Upload update =
        compiled("1.1", "")
            .append("fast.c", "int b;\n")
            .append("new.c", "")
            .append("backend/own.py", PRINT)
            .withWheelFile("module.so", BINARY);
    assertThat(review(update, "stopped"))
        .contains(
            "sdist:fast.c unexplained",
            "sdist:new.c unexplained",
            "sdist:backend/own.py unexplained",
            "module.so hides-module");
  }

  @Test
  void passesAnOldBinaryOnlyIfItsSourceIsTheSame() throws Exception {
    uploadAndStart(compiled("1.0", ""));

    assertThat(review(compiled("1.1", "").withWheelFile("_fast.so", BINARY + "1.0"), "unchecked"))
        .contains("_fast.so unchanged");
    assertThat(
            review(
                compiled("1.2", "int fix;\n").withWheelFile("_fast.so", BINARY + "1.0"),
                "unchecked"))
        .contains("_fast.so machine-code");
  }

  @Test
  void stopsTheFirstMachineCodeThatNoCommitHas() throws Exception {
    uploadAndStart(commitPackage("1.0", "pkg/tool", BINARY));

    assertThat(
            review(
                commitPackage("1.1", "pkg/tool", BINARY)
                    .wheelFor(LINUX)
                    .withWheelFile("pkg/_fast.so", BINARY + "1"),
                "stopped"))
        .contains("pkg/tool commit", "pkg/_fast.so first-machine-code");
  }

  @Test
  void stopsAHashWithoutAFileInAPureRelease() throws Exception {
    uploadAndStart(commit("1.0"));
    project.lock(commit("1.1").upload());
    project.replace("requirements.txt", "\n", " --hash=sha256:" + "0".repeat(64) + "\n");

    assertExitCode(1, runReview(), "has a locked hash for which the index has no file");
    assertExitCode(
        0,
        runReview("--accept", "--reason", "our mirror lacks it"),
        "unchecked  demo",
        "a hash without a file");
  }

  @Test
  void readsTheCodeOfAnSdistThatNoInstallerNeeds() throws Exception {
    uploadAndStart(commitPackage("1.0"));

    assertThat(
            review(
                commitPackage("1.1").append("hook.txt", PRINT).append("tests/a.py", PRINT),
                "passed"))
        .contains("sdist:hook.txt not-built", "sdist:tests/a.py not-built");
    assertThat(
            review(
                commitPackage("1.2")
                    .append("pkg/a.txt", "1")
                    .append("backend/own.py", PRINT)
                    .append("tests/a.py", PRINT)
                    .append("pkg/b.txt", "2")
                    .withWheelFile("pkg/b.txt", "2"),
                "stopped"))
        .contains(
            "sdist:pkg/a.txt unexplained",
            "sdist:backend/own.py unexplained",
            "sdist:pkg/b.txt in-wheel",
            "pkg/b.txt unexplained");
    assertExitCode(1, runReview(), "accepted with the update: tests/a.py");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cp3-none-any", LINUX, "py311.py312.py313.py314.py315-none-any"})
  void readsAllOfAnSdistThatSomeInstallerNowBuilds(String tag) throws Exception {
    uploadAndStart(commit("1.0").append("hook.txt", PRINT));

    assertThat(review(commit("1.1").append("hook.txt", PRINT).wheelFor(tag), "stopped"))
        .contains("sdist:hook.txt unexplained");
  }

  @Test
  void readsAllOfAnSdistThatOtherPlatformsHaveAlwaysBuilt() throws Exception {
    uploadAndStart(commit("1.0").append("old.txt", "1").wheelFor(LINUX));

    assertThat(
            review(
                commit("1.1").append("old.txt", "1").append("hook.cfg", "1").wheelFor(LINUX),
                "stopped"))
        .contains("sdist:old.txt unchanged", "sdist:hook.cfg unexplained");
  }

  @Test
  void stopsALostAttestationOnlyIfSomeFileIsUnchecked() throws Exception {
    uploadAndStart(generate(commitPackage("1.0"), "", "a\n").attestedBy(REAL));

    review(generate(commitPackage("1.1"), "", "a\n"), "passed");
    review(generate(commitPackage("1.2"), "", "b\n").attestedBy(REAL), "unchecked");
    addHash(
        generate(demo.release("1.2").withWheelFile("pkg/__init__.py", ""), "", "b\n")
            .wheelFor("py2-none-any")
            .uploadWheel()
            .wheel);
    assertExitCode(1, runReview(), "has no attestation");

    project.write(
        "asaman-accepted.toml",
        "version = 1\n[[accepted.demo]]\nreason = 'made'\ncheck = 'repository'\npaths = 'pkg/*.py'\n");
    project.lock(generate(commitPackage("1.3"), PRINT, "a\n").upload());
    assertExitCode(1, runReview(), "has no attestation");
  }

  @Test
  void stopsACommitFromBeforeTheOldRelease() throws Exception {
    Upload flawed = demo.release("0.9").withMarker().commitTo(REAL).upload();
    demo.host.git("team/demo", "tag", "python-2.7");
    Upload old = uploadAndStart(commit("1.0"));

    project.lock(demo.release("2.7").withMarker().upload());
    assertExitCode(1, runReview(), "the commit is older than that of the old release");

    // The user may go back, but an uploader must not force that.
    project.lock(flawed);
    review("passed");
    old.withIndexField("yanked", true).upload();
    project.useNewCache();
    assertExitCode(1, runReview(), "the commit is older than that of the old release");
  }

  @Test
  void reportsACommittedTestAndStopsAnUncommittedOne() throws Exception {
    String path = "pkg/tests/test_a.py";
    String call = "import os\nos.system('true')\n";
    uploadAndStart(commitPackage("1.0"));
    assertThat(review(commitPackage("1.1", path, call), "passed")).contains(path + " commit");
    assertExitCode(0, runReview(), "new: a test starts a process in " + path);

    assertThat(review(commitPackage("1.2", path, "").withWheelFile(path, call), "stopped"))
        .contains(path + " tripwire");
  }

  @Test
  void leavesAModuleUncheckedThatTheTripwireCannotFollow() throws Exception {
    String calls =
        "def d(): pass\ndef c(): d()\ndef b(): c()\ndef a(): ["
            + "0,".repeat(10)
            + "x+x,".repeat(700_000)
            + "b()]\na()\n";
    uploadAndStart(commitPackage("1.0", "pkg/old.py", "print 1\n"));

    assertThat(
            review(
                commitPackage(
                    "1.1",
                    "pkg/old.py",
                    "print 1\n",
                    "pkg/new.py",
                    "print 2\n",
                    "pkg/deep.py",
                    calls),
                "unchecked"))
        .contains(
            "pkg/old.py commit", "pkg/new.py unreadable-module", "pkg/deep.py unreadable-module");
  }

  @Test
  void confirmsNoRepositoryOfAPackagesFirstRelease() throws Exception {
    project.write("requirements.txt", "");
    project.commit();

    assertThat(review(commit("1.0"), "unchecked")).contains("module.py unconfirmed-repository");
    review(commit("1.1"), "passed");
  }

  @Test
  void trustsNoRecentFileOfAReleaseWithoutHashes() throws Exception {
    Upload old = commit("1.0").upload();
    project.write("requirements.txt", "demo==1.0\n");
    project.commit();
    project.write("requirements.txt", "demo==1.1\n");
    demo.release("1.0")
        .naming(COPY)
        .wheelFor("1-py3-none-any")
        .recent()
        .commitTo(COPY)
        .uploadWheel();
    demo.release("1.1").naming(COPY).withMarker().recent().commitTo(COPY).upload();

    assertExitCode(1, runReview(), "1.0 names " + REAL);
    old.delete();
    project.useNewCache();
    assertExitCode(1, runReview(), "1.0 may have named another one");
  }
}
