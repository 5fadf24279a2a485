package org.asaman.cli;

import static org.asaman.cli.HostedProjectFixture.SETTINGS;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which files `asaman review` covers, which index it asks, and which settings it reports.
/// `test_scope.py` tests the start from a subfolder, which needs another working directory.
class ReviewScopeTest extends ReviewWithoutSettingsTestBase {
  private static final String CLOSED_INDEX = "http://127.0.0.1:9/simple/";

  private FakeIndex main;
  private final FakeIndex company = new FakeIndex();

  /// A release that has one wheel and names no repository.
  private record Published(String name, String version, FakeIndex index, Path wheel, String hash) {
    String pin() {
      return "%s==%s --hash=%s\n".formatted(name, version, hash);
    }

    String uvEntry(String marker) {
      return """
      [[package]]
      name = "%s"
      version = "%s"
      source = { registry = "%s" }
      %s
      wheels = [{ url = "%s", hash = "%s" }]
      """
          .formatted(
              name, version, url(index), marker, index.url("/files/" + wheel.getFileName()), hash);
    }

    Published copyTo(FakeIndex mirror) throws IOException {
      FakeIndex _ =
          mirror.add(
              name,
              wheel.getFileName().toString(),
              Files.readAllBytes(wheel),
              Map.of("core-metadata", false));
      return new Published(name, version, mirror, wheel, hash);
    }
  }

  @BeforeEach
  void setUp() {
    main = project.demo.index;
  }

  @AfterEach
  void tearDown() {
    company.close();
  }

  private static String url(FakeIndex index) {
    return index.url("/simple/").toString();
  }

  private Published publish(FakeIndex index, String name, String version, String... requirements)
      throws IOException {
    Path wheel =
        new TestWheelWriter(Files.createTempDirectory(directory, "wheel"))
            .add(
                name + "-" + version + "-py3-none-any.whl",
                name,
                version,
                Stream.of(requirements)
                    .map(text -> "Requires-Dist: " + text + "\n")
                    .collect(
                        Collectors.joining("", "Summary: from " + index.authority() + "\n", "")),
                Map.of());
    return new Published(name, version, index, wheel, TestWheelWriter.hash(wheel)).copyTo(index);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(project.app.resolve(name).getParent());
    project.write(name, text);
  }

  private void writePyproject(String folder, String settings, String... requirements)
      throws IOException {
    write(
        folder + "pyproject.toml",
        "[project]\nname = 'app'\nversion = '0'\nrequires-python = '>=3.9'\ndependencies = [%s]\n%s"
            .formatted(
                Stream.of(requirements)
                    .map(requirement -> "'" + requirement + "'")
                    .collect(Collectors.joining(", ")),
                settings));
  }

  private static String uvIndex(String url) {
    return "[[tool.uv.index]]\nname = 'company'\nurl = '" + url + "'\n";
  }

  private static String uvLock(String dependencies, String declared, String entries) {
    return """
    version = 1
    requires-python = ">=3.9"
    [[package]]
    name = "app"
    version = "0"
    source = { virtual = "." }
    dependencies = [%s]
    [package.metadata]
    requires-dist = [%s]
    %s\
    """
        .formatted(dependencies, declared, entries);
  }

  private void lockWithUv(String folder, String settings, Published... releases)
      throws IOException {
    List<String> names = Stream.of(releases).map(Published::name).toList();
    String dependencies =
        names.stream().map(name -> "{ name = '" + name + "' }").collect(Collectors.joining(", "));
    writePyproject(folder, settings, names.toArray(String[]::new));
    write(
        folder + "uv.lock",
        uvLock(
            dependencies,
            dependencies,
            Stream.of(releases).map(release -> release.uvEntry("")).collect(Collectors.joining())));
  }

  @Test
  void reviewsTheChangedFilesBesideAnUnchangedLock() throws Exception {
    lockWithUv("", "", publish(main, "root", "1.0"));
    for (String version : List.of("1.0", "1.1")) {
      project.commit();
      lockWithUv("api/", "", publish(main, "server", version));
      write("tool.py", "# /// script\n# dependencies = ['script']\n# ///\n");
      write(
          "tool.py.lock",
          "version = 1\nrequires-python = '>=3.9'\n[manifest]\nrequirements = [{ name = 'script' }]\n"
              + publish(main, "script", version).uvEntry(""));
      write("requirements.txt", publish(main, "beside", version).pin());
      write("web/requirements.txt", "-c constraints.txt\ndirect>=1\n");
      write("web/constraints.txt", publish(main, "indirect", version).pin());
    }

    CliTestRunner.Result result = runReview();
    assertExitCode(0, result, "4 updates");
    assertThat(result.out())
        .containsPattern("beside +1.0 -> 1.1")
        .containsPattern("indirect +1.0 -> 1.1")
        .containsPattern("script +1.0 -> 1.1")
        .containsPattern("server +1.0 -> 1.1");
  }

  @Test
  void showsOnlyTheVersionsThatMovedFromPoetryToUv() throws Exception {
    Published kept = publish(main, "kept", "1.0");
    StringBuilder lock = new StringBuilder();
    for (Published release : List.of(kept, publish(main, "moved", "1.0"))) {
      lock.append(
          """
          [[package]]
          name = "%s"
          version = "1.0"
          optional = false
          python-versions = "*"
          groups = ["main"]
          files = [{file = "%s", hash = "%s"}]
          """
              .formatted(release.name(), release.wheel().getFileName(), release.hash()));
    }
    writePyproject("", "", "kept", "moved");
    write("poetry.lock", lock + "[metadata]\nlock-version = '2.1'\npython-versions = '*'\n");
    project.commit();
    project.git("rm -q poetry.lock");
    lockWithUv("", "", kept, publish(main, "moved", "1.1"));

    assertExitCode(0, runReview(), "moved  1.0 -> 1.1", "1 update:");
  }

  @Test
  void showsOneRowForAReleaseThatSeveralFilesGain() throws Exception {
    for (String version : List.of("1.0", "1.1")) {
      project.commit();
      Published release = publish(main, "shared", version);
      lockWithUv("", "", release);
      write("requirements.txt", release.pin());
      write("api/requirements.txt", release.pin());
    }

    assertThat(runReview().out()).containsOnlyOnce("1.0 -> 1.1").contains("1 update:");
  }

  @Test
  void reviewsTheOtherFilesAndFailsForAnUnreadableOne() throws Exception {
    lockWithUv("", "", publish(main, "root", "1.0"));
    project.commit();
    write("tests/sample/uv.lock", "[[package\n");

    CliTestRunner.Result result = runReview("-q");

    assertExitCode(1, result, "not reviewed: ", "tests/sample/uv.lock", "pass only the files");
    assertThat(result.out()).doesNotContain("no updates");
    assertThat(runReview("--format", "json").out()).contains("\"not-reviewed\"", "\"unreadable\"");
    assertThat(runReview("--format", "markdown").out()).startsWith("## asaman review: failed");

    write("web/requirements.txt", publish(main, "later", "1.0").pin());
    assertExitCode(1, runReview(), "tests/sample/uv.lock", "later", "1 update:");
  }

  @Test
  void namesAnEmptyFileAndASampleWithAMissingInclude() throws Exception {
    lockWithUv("", "", publish(main, "root", "1.0"));
    project.commit();
    write("empty/requirements.txt", "");
    write("sample/requirements.txt", "-r missing.txt\n");

    assertExitCode(1, runReview(), "empty/requirements.txt: ", "sample/requirements.txt: ");
  }

  @Test
  void readsALockOnlyIfTheChangeMayAffectIt() throws Exception {
    lockWithUv("", "", publish(main, "root", "1.0"));
    project.commit();
    write("main.py", "print(1)\n");
    assertExitCode(0, runReview("--python", "/missing"), "no updates");

    write(".python-version", "3.14\n");
    assertExitCode(2, runReview("--python", "/missing"), "/missing");
  }

  @Test
  void reviewsALockThatGitIgnores() throws Exception {
    write(".gitignore", "uv.lock\n");
    lockWithUv("", "", publish(main, "root", "1.0"));
    project.commit();

    assertExitCode(0, runReview(), "root", "1 update:");
  }

  @Test
  void namesWhatTheLockLosesAndAVersionThatItsFilesLack() throws Exception {
    Published first = publish(main, "root", "1.0");
    lockWithUv("", "", first);
    String lock = project.read("uv.lock");
    String sdist = "sdist = { url = '%s', hash = 'sha256:%s' }\nwheels =";
    write(
        "uv.lock",
        lock.replace("wheels =", sdist.formatted(main.url("/root-1.0.tar.gz"), "0".repeat(64))));
    project.commit();

    lockWithUv("", "", publish(main, "root", "1.1"));
    assertThat(runReview().out()).contains("1.0 -> 1.1", "the lock loses the source distribution");

    write("uv.lock", lock.replace("version = \"1.0\"", "version = \"1.1\""));
    assertExitCode(1, runReview(), "the lock is inconsistent", "root-1.0-py3-none-any.whl");
  }

  @Test
  void countsNoPinAsNewThatMovesIntoTheLockOfAWorkspace() throws Exception {
    Published moved = publish(main, "moved", "1.0");
    lockWithUv("", "");
    write("service/requirements.txt", moved.pin());
    project.commit();
    Files.delete(project.app.resolve("service/requirements.txt"));
    write(
        "service/pyproject.toml",
        "[project]\nname = 'service'\nversion = '0'\ndependencies = ['moved']\n");
    writePyproject("", "[tool.uv.workspace]\nmembers = ['service']\n");
    String member =
        """
        [manifest]
        members = ["app", "service"]
        [[package]]
        name = "service"
        version = "0"
        source = { virtual = "service" }
        dependencies = [{ name = "moved" }]
        [package.metadata]
        requires-dist = [{ name = "moved" }]
        """;

    write("uv.lock", uvLock("", "", member + moved.uvEntry("")));
    assertExitCode(0, runReview(), "no updates");

    write("uv.lock", uvLock("", "", member + publish(main, "moved", "1.1").uvEntry("")));
    assertExitCode(0, runReview(), "1.0 -> 1.1");

    write("uv.lock", uvLock("", "", member + moved.uvEntry("")));
    write(SETTINGS, "[verify]\nrepository-hosts = ['example.org']\n");
    assertExitCode(0, runReview(), "moved, 1.0", "1 update:");
  }

  @Test
  void countsNoUnusedConstraintAsReviewed() throws Exception {
    Published unused = publish(main, "tool", "1.1");
    write("requirements.txt", "-c constraints.txt\n" + publish(main, "tool", "1.0").pin());
    write("constraints.txt", unused.pin().replace(" --hash", " ; os_name == 'nt' --hash"));
    project.commit();
    Files.delete(project.app.resolve("constraints.txt"));
    write("requirements.txt", unused.pin());

    assertExitCode(0, runReview(), "1.0 -> 1.1");
  }

  @Test
  void reviewsANewProject() throws Exception {
    lockWithUv("", "", publish(main, "root", "1.0"));
    project.commit();
    lockWithUv("api/", "", publish(main, "server", "1.0"));

    assertExitCode(0, runReview(), "server", "1 update:");
  }

  @Test
  void namesAFileThatLosesAConstraint() throws Exception {
    write("requirements.txt", "-c constraints.txt\ndirect>=1\n");
    write("constraints.txt", "kept==1.0\nindirect==1.0\n");
    project.commit();

    write("constraints.txt", "kept==1.0\n");
    assertExitCode(0, runReview(), "constraints.txt: without its constraints (indirect)");

    project.commit();
    write("requirements.txt", "direct>=1\n");
    assertExitCode(
        0, runReview(), "requirements.txt: without its constraints (-c constraints.txt)");
  }

  @Test
  void failsForAnOutdatedLock() throws Exception {
    lockWithUv("", "", publish(main, "root", "1.0"));
    project.commit();
    writePyproject("", "", "root==1.1");

    CliTestRunner.Result result = runReview();
    assertExitCode(1, result, "the lock file is out of date", "not reviewed: ");
    assertThat(result.out()).doesNotContain("no updates");
    assertExitCode(
        1,
        project.run(List.of("verify", "--quick", project.app.toString())),
        "not verified: ",
        "it is out of date with pyproject.toml");
  }

  @Test
  void namesAManifestWithoutALockOnlyIfItsDependenciesChange() throws Exception {
    lockWithUv("", "", publish(main, "root", "1.0"));
    writePyproject("library/", "", "helper==1.0");
    project.commit();

    writePyproject("library/", "[tool.ruff]\nline-length = 100\n", "helper==1.0");
    assertExitCode(0, runReview(), "no updates");

    writePyproject("library/", "", "helper==1.1");
    assertExitCode(
        0, runReview(), "library/pyproject.toml: its dependencies changed, and it has no lock");
    assertExitCode(1, runReview("--strict"), "it has no lock");
  }

  @Test
  void comparesEachBuildWithTheOldOneOfItsOwnIndex() throws Exception {
    writePyproject(
        "",
        uvIndex(url(company))
            + "explicit = true\n[tool.uv.sources]\n"
            + "tensor = [{ index = 'company', marker = \"sys_platform == 'linux'\" }]\n",
        "tensor");
    String linux = "\"sys_platform == 'linux'\"";
    String other = "\"sys_platform != 'linux'\"";
    String edge = "{ name = 'tensor', version = '%s', source = { registry = '%s' }, marker = %s }";
    for (String version : List.of("2.0", "2.1")) {
      project.commit();
      write(
          "uv.lock",
          uvLock(
              edge.formatted(version, url(main), other)
                  + ", "
                  + edge.formatted(version + "+cpu", url(company), linux),
              "{ name = 'tensor', marker = %s }, { name = 'tensor', marker = %s, index = '%s' }"
                  .formatted(other, linux, url(company)),
              publish(main, "tensor", version).uvEntry("resolution-markers = [" + other + "]")
                  + publish(company, "tensor", version + "+cpu")
                      .uvEntry("resolution-markers = [" + linux + "]")));
    }

    assertExitCode(0, runReview(), "2.0 -> 2.1 ", "2.0+cpu -> 2.1+cpu", "2 updates: 2 unchecked");
  }

  @Test
  void typedOptionReplacesTheSettingOfEveryProject() throws Exception {
    write("asaman.toml", "index-url = '" + url(company) + "'\n");
    write("requirements.txt", publish(company, "root", "1.0").pin());
    write("api/asaman.toml", "index-url = 'http://127.0.0.1:9/'\n");
    write("api/requirements.txt", publish(company, "acme", "1.0").pin());
    project.commit();
    write("api/requirements.txt", publish(company, "acme", "1.1").pin());

    assertThat(runReview().exitCode()).isNotZero();
    assertExitCode(0, runReview("--index-url=" + url(company)), "1.0 -> 1.1");
  }

  @Test
  void stopsAPackageThatChangesItsIndexUntilThatIsAccepted() throws Exception {
    String option = "--extra-index-url " + url(company) + "\n";
    write("requirements.txt", option + publish(company, "acme", "0.8").pin());
    project.commit();
    write("requirements.txt", option + publish(main, "acme", "1.1").pin());

    assertExitCode(1, runReview(), "may be another project", main.authority(), company.authority());
    assertExitCode(0, runReview("--accept", "--reason", "published"), "added 1 accepted finding");
    assertExitCode(0, runReview(), "newly accepted for acme");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--index-url ", "--extra-index-url "})
  void takesNoReleaseOfANewIndexForAnOldOneWithoutHashes(String option) throws Exception {
    Published _ = publish(main, "acme", "1.0");
    write("requirements.txt", "acme==1.0\n");
    project.commit();
    Published _ = publish(company, "acme", "1.0");
    Published _ = publish(company, "acme", "1.1");
    write("requirements.txt", option + url(company) + "\nacme==1.1\n");

    assertExitCode(1, runReview(), "may be another project");
  }

  @Test
  void stopsTheSyncOfAPackageThatChangesItsIndex() throws Exception {
    write(
        SETTINGS,
        "only-binary = ['acme']\n[sync.'requirements.txt']\nhermetic = false\ncheck-updates = true\n");
    write(
        "requirements.txt",
        "--extra-index-url " + url(company) + "\n" + publish(company, "acme", "0.8").pin());
    assertExitCode(0, project.sync());
    project.commit();
    write("requirements.txt", publish(main, "acme", "1.1").pin());

    assertExitCode(1, project.sync(), "may be another project", company.authority());
  }

  @Test
  void stopsAPackageThatOnlyAnotherWheelOfAnUpdateRequires() throws Exception {
    write("requirements.txt", publish(main, "tool", "1.0").pin());
    project.commit();
    write(
        "requirements.txt",
        publish(main, "tool", "1.1").pin() + publish(main, "helper", "1.0").pin());
    assertExitCode(0, runReview(), "2 updates: 2 unchecked");

    String name = "tool-1.1-py2-none-any.whl";
    Path wheel =
        new TestWheelWriter(directory)
            .add(name, "tool", "1.1", "Requires-Dist: helper\n", Map.of());
    FakeIndex _ = main.add("tool", name, Files.readAllBytes(wheel), Map.of("core-metadata", false));
    assertExitCode(1, runReview(), "requires helper in its published metadata");
  }

  @Test
  void stopsANewPackageThatNoWheelRequires() throws Exception {
    Published kept = publish(main, "kept", "1.0", "wanted; extra == 'a'");
    lockWithUv("", "", kept);
    project.commit();
    String edges = "{ name = 'wanted' }, { name = 'stray' }";
    write(
        "uv.lock",
        uvLock(
            "{ name = 'kept', extra = ['a'] }",
            "{ name = 'kept', extras = ['a'] }",
            kept.uvEntry("optional-dependencies = { a = [" + edges + "] }")
                + publish(main, "wanted", "1.0").uvEntry("")
                + publish(main, "stray", "1.0").uvEntry("")));
    writePyproject("", "", "kept[a]");

    assertExitCode(1, runReview(), "stopped    stray", "2 updates: 1 unchecked, 1 stopped");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool", "stray"})
  void stopsANewPackageThatNothingRequiresBesideAnSdist(String nameOfSdist) throws Exception {
    lockWithUv("", "", publish(main, "tool", "1.0"));
    project.commit();
    Path sdist = new SdistBuilder(nameOfSdist, "1.1").write(directory);
    String fileName = sdist.getFileName().toString();
    FakeIndex _ = main.add(nameOfSdist, fileName, Files.readAllBytes(sdist));
    // The other index keeps the wheel that the sdist stands in for away from the review.
    String entries =
        publish(nameOfSdist.equals("tool") ? company : main, "tool", "1.1")
                .uvEntry("dependencies = [{ name = 'stray' }]")
            + publish(nameOfSdist.equals("stray") ? company : main, "stray", "1.1").uvEntry("");
    String sdistLine =
        "sdist = { url = '%s', hash = '%s' }"
            .formatted(main.url("/files/" + fileName), TestWheelWriter.hash(sdist));
    write(
        "uv.lock",
        uvLock(
            "{ name = 'tool' }",
            "{ name = 'tool' }",
            entries
                .replace(url(company), url(main))
                .replaceFirst("wheels = .*/" + nameOfSdist + "-1.1-.*", sdistLine)));

    assertExitCode(1, runReview(), "stopped    stray", "neither your project nor a wheel");
  }

  @Test
  void failsIfAnUpdateNeedsAnotherVersionOfAnUnpinnedDependency() throws Exception {
    write(
        "requirements.txt", publish(main, "tool", "1.0", "kept>=1,<2", "raised", "capped<3").pin());
    project.commit();
    write(
        "requirements.txt",
        publish(
                main,
                "tool",
                "1.1",
                "kept>=1,<3",
                "raised>=1.1",
                "capped<2",
                "added",
                "unused; extra == 'a'")
            .pin());

    CliTestRunner.Result result = runReview("-v");

    assertExitCode(
        1, result, "needs raised>=1.1", "needs capped<2", "needs added,", "pin every dependency");
    assertThat(result.out()).doesNotContain("needs kept", "needs unused", "--accept");
  }

  @Test
  void passesAMoveToAMirrorWithTheSameFiles() throws Exception {
    Published kept = publish(main, "kept", "1.0");
    Published old = publish(main, "moved", "1.0");
    lockWithUv("", "", kept, old);
    project.commit();
    Published _ = old.copyTo(company);
    lockWithUv("", uvIndex(url(company)), kept.copyTo(company), publish(company, "moved", "1.1"));

    assertExitCode(0, runReview(), "moved  1.0 -> 1.1", "1 update:", "changed indexes");
  }

  @Test
  void readsTheOldReleaseFromAnIndexThatOnlyTheOldSettingsName() throws Exception {
    Published old = publish(company, "acme", "1.0");
    lockWithUv("", uvIndex(url(company)), old);
    project.commit();
    lockWithUv("", "", publish(main, "acme", "1.1"));

    assertExitCode(1, runReview(), "acme  1.0 -> 1.1", "may be another project");
    assertThat(company.countRequests("/files/" + old.wheel().getFileName())).isPositive();
  }

  @Test
  void failsOnlyThePackagesOfAnIndexThatIsDownAndAcceptsNone() throws Exception {
    for (String version : List.of("1.0", "1.1")) {
      project.commit();
      lockWithUv(
          "",
          uvIndex(CLOSED_INDEX),
          publish(company, "acme", version),
          publish(main, "open", version));
      project.replace("uv.lock", company.authority(), "127.0.0.1:9");
    }

    assertExitCode(1, runReview(), "index unreachable", "2 updates: 1 unchecked, 1 stopped");
    assertExitCode(1, runReview("--accept", "--reason", "trusted"), "index unreachable");
    assertThat(project.app.resolve("asaman-accepted.toml")).doesNotExist();
  }

  @Test
  void asksOnlyTheIndexThatTheLockNames() throws Exception {
    for (String version : List.of("1.0", "1.1")) {
      project.commit();
      lockWithUv(
          "",
          uvIndex(url(company)),
          publish(company, "acme", version),
          publish(main, "open", version));
    }

    assertExitCode(0, runReview(), "2 updates: 2 unchecked");
    assertThat(company.requests())
        .isNotEmpty()
        .allMatch(request -> request.path().contains("acme"));
    assertThat(main.requests()).isNotEmpty().allMatch(request -> request.path().contains("open"));
  }

  @Test
  void reportsARemovedHostAndARemovedOption() throws Exception {
    write("requirements.txt", publish(main, "root", "1.0").pin());
    write(
        SETTINGS,
        "index-url = '%s'\ntimeout = 60\n[verify]\nrepository-hosts = ['example.org']\n[packages.root]\nenvironment = { SAFE = '1' }\n"
            .formatted(url(main)));
    project.commit();
    write(SETTINGS, "");

    CliTestRunner.Result result = runReview();
    assertExitCode(
        0,
        result,
        "removed code host: example.org",
        "removed setting: --index-url",
        "removed setting: packages.root");
    assertThat(result.out()).doesNotContain("--timeout");
  }

  @Test
  void reportsANewNoBinary() throws Exception {
    project.lock(project.demo.publish("1.0"));
    project.commit();
    write("requirements.txt", "--no-binary demo\n" + project.read("requirements.txt"));

    assertExitCode(0, runReview(), "requirements.txt: new option: --no-binary=demo");
  }

  @Test
  void takesNoExcuseFromAnUnhashedOrUnusableFileBesideTheLock() throws Exception {
    lockWithUv("", "", publish(main, "open", "1.0"), publish(main, "other", "1.0"));
    Published other = publish(main, "other", "1.1");
    Published _ = publish(main, "open", "1.1");
    write("requirements-docs.txt", "open==1.1\n");
    write("requirements-old.txt", "--index-url ftp://127.0.0.1:9/\n" + other.pin());
    project.commit();
    lockWithUv("", "", publish(company, "open", "1.1"), other);
    project.replace("uv.lock", url(company), url(main));

    assertExitCode(1, runReview(), "2 updates: 1 unchecked, 1 stopped");
  }

  @Test
  void reportsSettingsOfUvAndOfAFolderWithoutALock() throws Exception {
    write("api/requirements.txt", publish(main, "open", "1.0").pin());
    project.commit();
    write("uv.toml", "override-dependencies = ['open==2']\nlink-mode = 'copy'\n");
    write("later/asaman.toml", "[verify]\nrepository-hosts = ['example.org']\n");

    CliTestRunner.Result result = runReview();
    assertExitCode(0, result, "changed setting: override-dependencies", "verify.repository-hosts");
    assertThat(result.out()).doesNotContain("link-mode");
  }

  @Test
  void namesWhatAnInstallerTakesFromNoLock() throws Exception {
    write("requirements.txt", "--find-links " + project.app.resolve("vendor") + "\nopen==1.0\n");
    write("vendor/open-1.0-py3-none-any.whl", "old");
    writePyproject("", "", "open");
    writePyproject("lib/", "");
    project.commit();

    write("vendor/open-1.0-1-py3-none-any.whl", "newer");
    write("requirements.txt", project.read("requirements.txt") + "# see pyproject.toml\n");
    writePyproject("", "", "open", "marker");
    writePyproject("lib/", "[build-system]\nrequires = ['marker']\n");

    assertExitCode(
        0, runReview(), "no hash locks it", "build requirements changed", "cannot tell if it has");
  }

  @Test
  void checksTheHashesThatAnUnhashedReleaseGainsFromANewIndex() throws Exception {
    Published old = publish(main, "open", "1.0");
    write("requirements.txt", "open==1.0\n");
    project.commit();
    write("requirements.txt", old.pin());
    assertExitCode(0, runReview(), "no updates");

    write(
        "requirements.txt",
        "--extra-index-url " + url(company) + "\n" + publish(company, "open", "1.0").pin());
    assertThat(runReview().out()).contains("1 update");
  }
}
