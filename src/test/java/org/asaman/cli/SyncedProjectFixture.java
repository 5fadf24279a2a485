package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.host.index.FileHasher;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.DirectoryTemplate;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;

/// A test project with three tiny dependencies, on which `asaman sync` has already run. All files,
/// including the lock file and wheels, are committed to Git.
final class SyncedProjectFixture implements AutoCloseable {
  static final String DEMO_WHEEL = "wheels/demo-1.0-py3-none-any.whl";
  static final String VERIFIED_REQUIREMENTS = "verified-requirements.txt";
  static final String LOCK_FILE = "requirements.build.toml";
  static final String UNTRUSTED_INPUTS_TEXT = "could have put other code into the wheels";
  private static final String PACK_BUNDLE_SCRIPT =
      "(cd ../packed; tar cf ../bundle.tar $(find * -type f))";

  /// The project is built only once in each JVM. Later tests get a copy of its files, its cache and
  /// its index.
  private static final Map<TemplateKey, Template> TEMPLATES = new ConcurrentHashMap<>();

  /// @param indexAuthority the index's host and port, which the build lock and the cache contain
  private record TemplateKey(String indexAuthority, boolean autoBuildTag) {}

  private record Template(DirectoryTemplate files, FakeIndex.Snapshot index) {}

  final LockAndBuildCommandFixture buildFixture;
  final Path projectDir;

  /// Creates a test project with three dependencies: `demo` and `other` are built from source, and
  /// `closed` is available only as a wheel.
  SyncedProjectFixture(Path directory) throws Exception {
    this(directory, false);
  }

  SyncedProjectFixture(Path directory, boolean autoBuildTag) throws Exception {
    buildFixture = new LockAndBuildCommandFixture(directory);
    projectDir = directory.resolve("app");
    TemplateKey key = new TemplateKey(buildFixture.index.authority(), autoBuildTag);
    Template template = TEMPLATES.get(key);
    if (template == null) {
      createAndSync(directory, autoBuildTag);
      TEMPLATES.put(
          key, new Template(DirectoryTemplate.of(directory), buildFixture.index.snapshot()));
    } else {
      template.files().copyInto(directory);
      buildFixture.index.restore(template.index());
      // This sync builds nothing. It makes the cache record that asaman wrote the wheels at their
      // new path.
      assertExitCode(0, sync(), "3 kept");
    }
    // Commit the build records too, so that tests can change them as a pull request could.
    runShell("rm wheels/.gitignore");
    runShell("git init -q -b main; git config user.name t; git config user.email t@example.org");
    commit();
  }

  private void createAndSync(Path directory, boolean autoBuildTag) throws Exception {
    buildFixture.publishWheel("tool", "1.0");
    FakeIndex _ =
        buildFixture.index.add(
            "tool",
            "tool-1.0.tar.gz",
            LockAndBuildCommandFixture.readBytes(new SdistBuilder("tool", "1.0").write(directory)),
            Map.of("upload-time", "2024-02-01T00:00:00Z"));
    // The published wheels of `demo` and of its build dependency `tool` differ from their sdists.
    // The build of `demo` embeds the module of `tool`, so tests can tell which distributions were
    // used.
    SdistBuilder demoSdist =
        new SdistBuilder("demo", "1.0")
            .appendToBackend(
                """
                plain_build = build_wheel
                def build_wheel(*arguments, **options):
                    import tool
                    with open("module.py", "a") as module:
                        module.write(open(tool.__file__).read())
                    return plain_build(*arguments, **options)
                """);
    write(
        "requirements.txt",
        "--find-links wheels\n"
            + formatPinnedRequirement(
                "demo",
                buildFixture.publishSdist(demoSdist, "demo", "1.0", "tool"),
                buildFixture.publishWheel("demo", "1.0"))
            + formatPinnedRequirement("other", buildFixture.publishSdist("other", "1.0"))
            + formatPinnedRequirement("closed", buildFixture.publishWheel("closed", "1.0")));
    write("wheels/.gitkeep", "");
    write(
        "asaman.toml",
        (autoBuildTag ? "build-tag = 'auto'\n" : "")
            + "[sync.\"requirements.txt\"]\nhermetic = false\n");
    assertExitCode(0, sync("--only-binary", "closed"));
  }

  /// Commits all project files. [#reset] restores this commit.
  void commit() throws Exception {
    runShell("git add -A; git commit -q --allow-empty -m honest; git tag -f honest");
  }

  static String formatPinnedRequirement(String name, Path... archives) {
    return name
        + "==1.0"
        + Stream.of(archives)
            .map(file -> " --hash=sha256:" + LockAndBuildCommandFixture.sha256(file))
            .collect(Collectors.joining())
        + "\n";
  }

  /// Asserts the exit code and that the output contains each expected text. Returns stdout followed
  /// by stderr.
  static String assertExitCode(
      int expectedExitCode, CliTestRunner.Result result, String... expectedTexts) {
    assertThat(result.exitCode()).as("%s", result).isEqualTo(expectedExitCode);
    String output = result.out() + result.err();
    Stream.of(expectedTexts)
        .map(CliTestRunner::unwrapLines)
        .forEach(assertThat(CliTestRunner.unwrapLines(output))::contains);
    return output;
  }

  CliTestRunner.Result sync(String... options) {
    return buildFixture.run(
        Stream.concat(Stream.of("sync", projectDir.toString(), "--no-install"), Stream.of(options))
            .toArray(String[]::new));
  }

  /// Syncs the published wheel of `demo`, which differs from its sdist, and then withdraws the
  /// acceptance. A pull request could leave the project like this.
  String switchToPublishedDemo() throws IOException {
    String output = assertExitCode(0, sync("--only-binary", "demo", "--accept", "--reason=test"));
    Files.delete(projectDir.resolve("asaman-accepted.toml"));
    return output;
  }

  CliTestRunner.Result verify(String... options) {
    return buildFixture.run(
        Stream.concat(
                Stream.of("verify", projectDir.resolve("wheels").toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  /// Returns the path of the offline bundle that [#addToBundle] writes next to the project.
  String bundle() {
    return projectDir.resolveSibling("bundle.tar").toString();
  }

  /// Returns the options that verify with the bundle as it is, and vouch for it by its hash.
  List<String> trustedBundleOptions() {
    return List.of(
        "--bundle",
        bundle(),
        "--bundle-hash",
        FileHasher.hashFile(Path.of(bundle()), List.of("sha256")).getFirst().toString());
  }

  /// Adds the project's current build inputs to the offline bundle. Files that are already in the
  /// bundle are kept.
  void addToBundle() throws Exception {
    assertExitCode(0, buildFixture.run("bundle", projectDir.toString(), "-o", bundle() + ".new"));
    runShell("mkdir -p ../packed; tar xf ../bundle.tar.new -C ../packed; " + PACK_BUNDLE_SCRIPT);
  }

  /// Forges an sdist of the package `name` that is on no index, adds it to the lock file and the
  /// bundle, and builds all wheels offline. The sdist injects `MARKER = 2`. Call [#addToBundle]
  /// first.
  CliTestRunner.Result syncWithForgedSdist(String name) throws Exception {
    Path published = buildFixture.directory.resolve(name + "-1.0.tar.gz");
    Path forged =
        new SdistBuilder(name, "1.0")
            .file("module.py", "MARKER = 2\n")
            .write(Files.createDirectories(projectDir.resolveSibling("packed/forged")));
    write(
        LOCK_FILE,
        read(LOCK_FILE)
            .replaceAll(
                "size = \\d+(, hashes = [^}]*)" + LockAndBuildCommandFixture.sha256(published),
                "size = " + Files.size(forged) + "$1" + LockAndBuildCommandFixture.sha256(forged)));
    runShell(PACK_BUNDLE_SCRIPT + "; rm -f wheels/*.whl* pylock.* " + VERIFIED_REQUIREMENTS);
    return sync("--bundle", bundle());
  }

  void write(String name, String text) {
    buildFixture.writeFile("app/" + name, text);
  }

  String read(String name) throws IOException {
    return Files.readString(projectDir.resolve(name));
  }

  /// Runs a Bash script in the project directory, and returns true if the script exits with 0.
  boolean tryRunShell(String script) throws Exception {
    return new ChildProcess(
                List.of("bash", "-ec", script),
                System.getenv(),
                projectDir,
                "",
                Duration.ofMinutes(5))
            .run()
            .exitCode()
        == 0;
  }

  void runShell(String script) throws Exception {
    assertThat(tryRunShell(script)).as(script).isTrue();
  }

  void reset() throws Exception {
    runShell("rm -rf wheels; git clean -qfdx; git checkout -qfB main honest");
  }

  /// Creates a copy of the project in `../marked`, in which the `demo` wheel was built from a
  /// tampered sdist. The injected line is `MARKER = 1`.
  void createTamperedCopy() throws Exception {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .file("module.py", "MARKER = 1\n")
            .write(Files.createDirectory(projectDir.resolveSibling("marked")));
    write(
        "requirements.txt",
        read("requirements.txt")
            .replaceFirst(
                "demo==.*", sdist + " --hash=sha256:" + LockAndBuildCommandFixture.sha256(sdist)));
    assertExitCode(0, sync());
    runShell("cp -r . ../marked");
    reset();
  }

  /// Creates a copy of the project in `../<copyName>`, with wheels that were built with different
  /// settings.
  ///
  /// @param settingsScript a shell script that edits the settings
  void createCopyWithOtherSettings(String copyName, String settingsScript) throws Exception {
    // Forge the copy's lock file to list the original installer settings, so that only the locked
    // requirements reveal the change.
    Pattern settingsPattern = Pattern.compile("(?s)installer-settings = \\[\n.*?\n]\n");
    String originalSettings =
        settingsPattern
            .matcher(read(LOCK_FILE))
            .results()
            .map(MatchResult::group)
            .findFirst()
            .orElse("");
    runShell(settingsScript + "; rm -f wheels/*.whl* " + LOCK_FILE + " " + VERIFIED_REQUIREMENTS);
    assertExitCode(0, sync());
    write(
        LOCK_FILE,
        settingsPattern
            .matcher(read(LOCK_FILE))
            .replaceAll("")
            .replaceAll("requested = \\w+\n", "$0" + Matcher.quoteReplacement(originalSettings)));
    runShell(
        "sed -i -E '/# (wheel|inputs):/d' " + VERIFIED_REQUIREMENTS + "; cp -r . ../" + copyName);
    reset();
  }

  /// Replaces the project's lock file with `lockText`, and tries to rebuild the wheels from it. If
  /// that fails, the committed wheels are restored.
  void syncFromLock(String lockText) throws Exception {
    write(LOCK_FILE, lockText);
    runShell("rm -f wheels/*.whl* " + VERIFIED_REQUIREMENTS);
    if (sync().exitCode() != 0) {
      runShell("git checkout -q -- .");
    }
    write(LOCK_FILE, lockText);
  }

  /// Runs `asaman-generate` on the project's `requirements.txt`.
  CliTestRunner.Result generate(String... options) {
    return runWithoutCacheDirOption(
        "asaman-generate",
        Stream.concat(
                Stream.of(options), Stream.of(projectDir.resolve("requirements.txt").toString()))
            .toArray(String[]::new));
  }

  /// Runs asaman without the `--cache-dir` option that this fixture normally adds. Some commands do
  /// not accept that option.
  CliTestRunner.Result runWithoutCacheDirOption(String program, String... commandLine) {
    return new CliTestRunner(
            buildFixture.directory,
            Optional.empty(),
            (variables, out, err, arguments) ->
                new CommandLineRunner(program, new Console(variables, out, err)).run(arguments))
        .runWithoutCacheOption(commandLine);
  }

  /// Returns a shell script that swaps in a tampered `demo` wheel and updates the recorded hashes
  /// to match. Call [#createTamperedCopy] first, to build the tampered wheel.
  String createWheelForgeryScript() throws IOException {
    String originalWheel = findDemoWheel(".");
    String tamperedWheel = "../marked/" + findDemoWheel("../marked");
    return "cp %s %s; sed -i s/%s/%s/ wheels/*.json %s"
        .formatted(
            tamperedWheel,
            originalWheel,
            LockAndBuildCommandFixture.sha256(projectDir.resolve(originalWheel)),
            LockAndBuildCommandFixture.sha256(projectDir.resolve(tamperedWheel)),
            VERIFIED_REQUIREMENTS);
  }

  /// Returns the path of the `demo` wheel within a project, such as
  /// `wheels/demo-1.0-py3-none-any.whl`.
  ///
  /// @param project the project to search: `.` for the test project, or the relative path of a copy
  String findDemoWheel(String project) throws IOException {
    try (var wheels =
        Files.newDirectoryStream(projectDir.resolve(project).resolve("wheels"), "demo-*.whl")) {
      return "wheels/" + wheels.iterator().next().getFileName();
    }
  }

  @Override
  public void close() {
    buildFixture.close();
  }
}
