package org.asaman.sync.read;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.git.GitBlobId;
import org.asaman.host.git.GitRunner;

/// Asks git about a project's generated files. Without git or a repository, it finds nothing.
public record ProjectGit(Path root, Map<String, String> environment) {
  /// Returns the untracked files that git ignores, each with its rule, such as `.gitignore:17`.
  public Map<Path, String> ignored(Collection<Path> files) {
    return git().findIgnored(files);
  }

  /// Returns true if `.gitattributes` makes git store this file in Git LFS.
  public boolean usesLfs(Path file) {
    String path = PathCanonicalizer.resolveParent(file).toString();
    return ExceptionTranslator.tryGet(() -> git().run("check-attr", "filter", "--", path))
        .filter(attribute -> attribute.strip().endsWith(": filter: lfs"))
        .isPresent();
  }

  /// Returns true if git tracks this file of the root folder, in any spelling of its name.
  public boolean tracks(String name) {
    return ExceptionTranslator.tryGet(() -> git().run("ls-files", "--", ":(literal,icase)" + name))
        .filter(files -> !files.isBlank())
        .isPresent();
  }

  /// The files that differ from git's index.
  ///
  /// @param untracked those of them that git neither tracks nor ignores
  public record Unstaged(Set<Path> files, Set<Path> untracked) {}

  /// Returns the absolute paths of the files with unstaged changes, or empty if git fails, as it
  /// does outside a repository. This hashes the files itself, because `git status` would run the
  /// repository's filter commands.
  ///
  /// @param paths the files and folders in which to look for new and deleted files
  /// @param suspects the files to check for changed content
  public Optional<Unstaged> unstaged(Collection<Path> paths, Collection<Path> suspects) {
    return ExceptionTranslator.tryGet(() -> {
      Set<Path> untracked =
          listFiles("--others", paths).map(this::resolve).collect(Collectors.toSet());
      Set<Path> compared = suspects.stream().map(PathCanonicalizer::of).collect(Collectors.toSet());
      Set<Path> files = new TreeSet<>(untracked);
      for (String entry : listFiles("--stage", paths).toList()) {
        String[] fields = entry.split("[ \t]", 4); // mode, ID, stage, name
        Path file = resolve(fields[3]);
        if (Files.notExists(file) || (compared.contains(file) && !hasBlobId(file, fields[1]))) {
          files.add(file);
        }
      }
      return new Unstaged(files, untracked);
    });
  }

  private Stream<String> listFiles(String kind, Collection<Path> paths) {
    Stream<String> arguments =
        Stream.concat(
            Stream.of("ls-files", "-z", "--exclude-standard", kind, "--"),
            paths.stream().map(path -> PathCanonicalizer.of(path).toString()));
    return git().runForEntries(arguments.toArray(String[]::new)).stream();
  }

  private Path resolve(String name) {
    return PathCanonicalizer.of(root).resolve(name).normalize();
  }

  /// Whether a file has exactly the bytes of this git blob.
  public static boolean hasBlobId(Path file, String id) {
    return ExceptionTranslator.read(file, () -> GitBlobId.matches(id, file));
  }

  /// Whether a line of this file matched a POSIX regular expression in a commit of any branch, or
  /// of the reflog.
  public boolean hasEverMatched(Path file, String pattern) {
    return ExceptionTranslator.tryGet(() ->
            git()
                .run(
                    "log",
                    "-1",
                    "--all",
                    "--reflog",
                    "--no-textconv",
                    "--no-show-signature",
                    "--format=%H",
                    "-G" + pattern,
                    "--",
                    PathCanonicalizer.resolveParent(file).toString()))
        .filter(commit -> !commit.isBlank())
        .isPresent();
  }

  /// Returns the time of the last commit that changed a file. A shallow clone cannot tell it.
  public Optional<Instant> findLastCommitTime(Path file) {
    String path = PathCanonicalizer.resolveParent(file).toString();
    return ExceptionTranslator.tryGet(() ->
            git().run("rev-parse", "--is-shallow-repository").equals("true")
                ? ""
                : git().run("log", "-1", "--no-show-signature", "--format=%ct", "--", path))
        .filter(seconds -> seconds.matches("[0-9]{1,11}"))
        .map(seconds -> Instant.ofEpochSecond(Long.parseLong(seconds)));
  }

  /// Returns a runner for git in `root`, with the time and output limits of a sync.
  public GitRunner git() {
    return new GitRunner(
        root.toAbsolutePath(), environment, Duration.ofMinutes(1), TomlTableReader.MAX_LOCK_BYTES);
  }
}
