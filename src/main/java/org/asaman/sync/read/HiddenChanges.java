package org.asaman.sync.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.plan.ParsedProjectFileCache;
import org.asaman.engine.source.git.GitRunner;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.RequirementsFile;

/// Finds the user's changes that are temporarily missing from the working tree while a git hook
/// runs. A sync in that hook would install from an outdated lock file.
///
/// pre-commit stashes all unstaged changes, and `--autostash` makes git do the same. A rebase
/// starts by checking out a commit that lacks the user's own commits.
public record HiddenChanges(
    ProjectLayout layout, Map<String, String> environment, GitRunner git, Path gitDirectory) {
  /// Matches `diff --git a/uv.lock b/uv.lock`. In `diff --git "a/\303\274" "b/\303\274"`, the first
  /// group is the opening quote, and the second ends with the closing one.
  private static final Pattern DIFF_HEADER = Pattern.compile("diff --git (\"?)a/(.+) \\1b/\\2");

  public static HiddenChanges of(ProjectLayout layout, Map<String, String> environment) {
    GitRunner git = new ProjectGit(layout.root(), environment).git();
    return new HiddenChanges(
        layout, environment, git, Path.of(git.run("rev-parse", "--absolute-git-dir")));
  }

  /// Whether a rebase has commits left to apply. The hook runs again after the last one.
  public boolean hasCommitsToRebase() {
    return readGitFile("rebase-merge/git-rebase-todo").stream()
        .flatMap(String::lines)
        .anyMatch(line -> line.matches("(p|pick) .*"));
  }

  /// Returns a lock, requirements or generated file of the project that has stashed changes.
  public Optional<Path> findLockFile() {
    List<String> names = Stream.concat(listStashedByPreCommit(), listStashedByGit()).toList();
    return names.isEmpty()
        ? Optional.empty()
        : listLockFiles()
            .filter(file -> findGitName(file).filter(names::contains).isPresent())
            .findFirst();
  }

  private Stream<Path> listLockFiles() {
    Path input = layout.input();
    List<Path> includes =
        new ParsedProjectFileCache(environment, layout.storedChoice().selection())
            .parse(input)
            .requirements()
            .map(RequirementsFile::files)
            .orElse(List.of());
    return Stream.concat(
        Stream.of(input, BuildLockFile.pathFor(input), layout.verifiedFile()), includes.stream());
  }

  /// Returns the file's path relative to the repository root, or empty if git fails. Git quotes
  /// special characters as it does in a diff, so the result can be compared with the paths in a
  /// stash.
  private Optional<String> findGitName(Path file) {
    return git.runOptional(
        "ls-files", "--full-name", "--", ":(literal)" + PathCanonicalizer.of(file));
  }

  /// Returns the files whose changes pre-commit has stashed. pre-commit does not tell a hook about
  /// its stash. So this searches pre-commit's cache for a file named `patchTIME-PID`, where PID is
  /// an ancestor of this process.
  private Stream<String> listStashedByPreCommit() {
    // pre-commit uses the Linux location, `~/.cache`, on every operating system.
    Optional<Path> cache =
        Optional.ofNullable(environment.get("PRE_COMMIT_HOME"))
            .filter(folder -> !folder.isEmpty())
            .map(Path::of)
            .or(() ->
                OperatingSystem.LINUX
                    .cacheHome(environment)
                    .map(home -> home.resolve("pre-commit")));
    return Stream.iterate(
            ProcessHandle.current().parent(),
            Optional::isPresent,
            process -> process.orElseThrow().parent())
        .flatMap(ancestor ->
            cache.stream().flatMap(folder -> findStashes(folder, ancestor.orElseThrow())))
        .flatMap(patch -> ExceptionTranslator.read(patch, () -> readChangedNames(patch)).stream());
  }

  private static List<String> readChangedNames(Path patch) throws IOException {
    try (BufferedReader reader =
        new BufferedReader(new InputStreamReader(Files.newInputStream(patch), UTF_8))) {
      return reader
          .lines()
          .map(DIFF_HEADER::matcher)
          .filter(Matcher::matches)
          .map(header -> header.group(1) + header.group(2))
          .toList();
    }
  }

  /// Returns the stashes that `process` wrote. pre-commit never deletes a stash, so this skips the
  /// stashes of earlier processes with the same PID.
  private static Stream<Path> findStashes(Path cache, ProcessHandle process) {
    // Allow two seconds of error, because the system computes a process's start time from the boot
    // time, which is rounded to seconds.
    Instant start = process.info().startInstant().orElse(Instant.EPOCH).minusSeconds(2);
    return ExceptionTranslator.tryRead(
            () -> DirectoryLister.globUntracked(cache, "patch*-" + process.pid()))
        .stream()
        .flatMap(List::stream)
        .filter(patch -> patch.toFile().lastModified() >= start.toEpochMilli());
  }

  private Stream<String> listStashedByGit() {
    return Stream.of(
            git.runOptional("rev-parse", "--quiet", "--verify", "MERGE_AUTOSTASH"),
            readGitFile("rebase-merge/autostash"),
            readGitFile("rebase-apply/autostash"))
        .flatMap(Optional::stream)
        .map(String::strip)
        .filter(commit -> commit.matches("[0-9a-f]{40,64}"))
        .flatMap(commit ->
            git.run(
                    "log",
                    "-1",
                    "-m",
                    "--first-parent",
                    "--format=",
                    "--name-only",
                    "--no-relative",
                    "--no-show-signature",
                    commit)
                .lines());
  }

  private Optional<String> readGitFile(String name) {
    return ExceptionTranslator.tryRead(
        () -> new String(Files.readAllBytes(gitDirectory.resolve(name)), UTF_8));
  }
}
