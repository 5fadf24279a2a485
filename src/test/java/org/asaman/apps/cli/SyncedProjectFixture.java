package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;

/// A synced and committed project of tiny packages, built with this machine's Python.
final class SyncedProjectFixture implements AutoCloseable {
  static final String DEMO = "wheels/demo-1.0-py3-none-any.whl";
  static final String VERIFIED = "verified-requirements.txt";
  static final String LOCK = "requirements.build.toml";

  final BuildLockFixture files;
  final Path app;

  /// `demo` also has a published wheel, which differs from its source. `closed` has no source. The
  /// build of `demo` copies the module of `tool`, whose wheel differs from its sdist too.
  SyncedProjectFixture(Path folder) throws Exception {
    this(folder, false);
  }

  SyncedProjectFixture(Path folder, boolean autoBuildTag) throws Exception {
    files = new BuildLockFixture(folder);
    app = folder.resolve("app");
    files.wheel("tool", "1.0");
    FakeIndex _ =
        files.index.add(
            "tool",
            "tool-1.0.tar.gz",
            BuildLockFixture.bytes(new SdistBuilder("tool", "1.0").write(folder)),
            Map.of("upload-time", "2024-02-01T00:00:00Z"));
    SdistBuilder demo =
        new SdistBuilder("demo", "1.0")
            .backend(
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
            + pin("demo", files.sdist(demo, "demo", "1.0", "tool"), files.wheel("demo", "1.0"))
            + pin("other", files.sdist("other", "1.0"))
            + pin("closed", files.wheel("closed", "1.0")));
    write("wheels/.gitkeep", "");
    write(
        "asaman.toml",
        (autoBuildTag ? "build-tag = 'auto'\n" : "")
            + "[sync.\"requirements.txt\"]\nhermetic = false\n");
    ends(0, sync("--only-binary", "closed"));
    shell("git init -q -b main; git config user.name t; git config user.email t@example.org");
    commit();
  }

  /// Commits all files, as the state that [#reset] goes back to.
  void commit() throws Exception {
    shell("git add -A; git commit -q --allow-empty -m honest; git tag -f honest");
  }

  static String pin(String name, Path... archives) {
    return name
        + "==1.0"
        + Stream.of(archives)
            .map(file -> " --hash=sha256:" + BuildLockFixture.sha256(file))
            .collect(Collectors.joining())
        + "\n";
  }

  static String ends(int code, Commands.Result result, String... texts) {
    assertThat(result.exitCode()).as("%s", result).isEqualTo(code);
    Stream.of(texts).forEach(text -> assertThat(result.out() + result.err()).contains(text));
    return result.out() + result.err();
  }

  Commands.Result sync(String... options) {
    return files.run(
        Stream.concat(Stream.of("sync", app.toString(), "--no-install"), Stream.of(options))
            .toArray(String[]::new));
  }

  Commands.Result verify(String... options) {
    return files.run(
        Stream.concat(Stream.of("verify", app.resolve("wheels").toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  void write(String name, String text) {
    files.file("app/" + name, text);
  }

  String read(String name) throws IOException {
    return Files.readString(app.resolve(name));
  }

  /// Runs a script in the project, and says whether it ended well.
  boolean tries(String script) throws Exception {
    return new ChildProcess(
                List.of("bash", "-ec", script), System.getenv(), app, "", Duration.ofMinutes(5))
            .run()
            .exitCode()
        == 0;
  }

  void shell(String script) throws Exception {
    assertThat(tries(script)).as(script).isTrue();
  }

  void reset() throws Exception {
    shell("rm -rf wheels; git clean -qfdx; git checkout -qfB main honest");
  }

  /// Syncs another source of `demo`, with a marker. It keeps the generated files in `../marked`,
  /// with that source.
  void syncMarked() throws Exception {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .file("module.py", "MARKER = 1\n")
            .write(Files.createDirectory(app.resolveSibling("marked")));
    write(
        "requirements.txt",
        read("requirements.txt")
            .replaceFirst("demo==.*", sdist + " --hash=sha256:" + BuildLockFixture.sha256(sdist)));
    ends(0, sync());
    shell("cp -r . ../marked");
    reset();
  }

  /// Syncs with other settings, and keeps the generated files in `../NAME`. Their lock claims the
  /// installer's settings of the honest one, so only its pins give it away.
  void syncWithOtherSettings(String name, String change) throws Exception {
    Pattern settings = Pattern.compile("(?s)installer-settings = \\[\n.*?\n]\n");
    String honest =
        settings.matcher(read(LOCK)).results().map(MatchResult::group).findFirst().orElse("");
    shell(change + "; rm -f wheels/*.whl* " + LOCK + " " + VERIFIED);
    ends(0, sync());
    write(
        LOCK,
        settings
            .matcher(read(LOCK))
            .replaceAll("")
            .replaceAll(
                "(?s)(\\[\\[packages]].*?\n)\n", "$1" + Matcher.quoteReplacement(honest) + "\n"));
    shell("sed -i -E '/# (wheel|inputs):/d' " + VERIFIED + "; cp -r . ../" + name);
    reset();
  }

  /// Puts an edited lock in place, with the wheels and the verified file that it gives. If a sync
  /// refuses that lock, the committed ones stay.
  void syncFromLock(String lock) throws Exception {
    write(LOCK, lock);
    shell("rm -f wheels/*.whl* " + VERIFIED);
    if (sync().exitCode() != 0) {
      shell("git checkout -q -- .");
    }
    write(LOCK, lock);
  }

  /// Runs `asaman-generate` for the project.
  Commands.Result generate(String... options) {
    return runWithoutCache(
        "asaman-generate",
        Stream.concat(Stream.of(options), Stream.of(app.resolve("requirements.txt").toString()))
            .toArray(String[]::new));
  }

  /// Runs a command that has no option `--cache-dir`.
  Commands.Result runWithoutCache(String program, String... commandLine) {
    return new Commands(
            files.folder,
            Optional.empty(),
            (variables, out, err, arguments) ->
                new CommandLineRunner(program, new Console(variables, out, err)).run(arguments))
        .runWithoutStore(commandLine);
  }

  /// Puts the marked wheel in the honest one's place, with its hash in the honest record and the
  /// verified file.
  String forgery() throws IOException {
    String honest = demoWheel(".");
    String marked = "../marked/" + demoWheel("../marked");
    return "cp %s %s; sed -i s/%s/%s/ wheels/*.json %s"
        .formatted(
            marked,
            honest,
            BuildLockFixture.sha256(app.resolve(honest)),
            BuildLockFixture.sha256(app.resolve(marked)),
            VERIFIED);
  }

  /// Returns the path of `demo`'s wheel in the project or a copy of it. An automatic tag changes
  /// it.
  String demoWheel(String project) throws IOException {
    try (var wheels =
        Files.newDirectoryStream(app.resolve(project).resolve("wheels"), "demo-*.whl")) {
      return "wheels/" + wheels.iterator().next().getFileName();
    }
  }

  @Override
  public void close() {
    files.close();
  }
}
