package org.asaman.proof.input;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.git.AmbiguousGitRevisionCheck;
import org.asaman.engine.source.git.GitRunner;
import org.asaman.engine.source.git.LocalGitRevision;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the earlier state of an input file.
///
/// @param reference a git revision or an older file
public record BaselineRevision(String reference, Map<String, String> environment) {
  private static final List<String> SETTINGS =
      Stream.of(
              List.of("asaman.toml", AcceptedFindingsFile.FILE_NAME, "pyproject.toml"),
              PackageManager.lockAdapters()
                  .flatMap(format -> format.settingsFiles().stream())
                  .toList(),
              List.of(".python-version"))
          .flatMap(List::stream)
          .toList();
  private static final long MOST_SETTINGS_BYTES = 4L << 20;

  /// An input file as it was.
  ///
  /// @param file it need not exist
  /// @param root holds the copies of the revision's files
  public record Earlier(Path file, Path root, Optional<LocalGitRevision> revision) {
    /// Replaces the paths of copies with those of today's files.
    String relocate(String text) {
      return revision
          .map(one -> one.git().folder())
          .map(top ->
              text.replace(root.toUri().toString(), top.toUri().toString())
                  .replace(root.toString(), top.toString()))
          .orElse(text);
    }

    /// Copies the files that a requirements file includes, level by level.
    public void completeIncludes(DependencyFileReader reader) {
      if (revision.isPresent() && !DependencyFileReader.isLock(file)) {
        Set<Path> asked = new HashSet<>(Set.of(file));
        List<Path> open;
        do {
          open = reader.read(file, new ArrayList<>()).files().stream().filter(asked::add).toList();
          revision.get().extractFiles(open, root);
        } while (!open.isEmpty());
      }
    }

    /// The settings of the revision, with the patches that they name.
    ProjectConfig settings() {
      return settings(ProjectDependencyFiles.settingsLookupPath(file));
    }

    /// The same for those beside a path of the copy.
    public ProjectConfig settings(Path beside) {
      for (String name : List.of("asaman.toml", "pyproject.toml")) {
        Path path = beside.resolveSibling(name);
        if (Files.isRegularFile(path)) {
          TomlTableReader all = TomlTableReader.readSettings(path, MOST_SETTINGS_BYTES);
          TomlTableReader packages =
              (name.equals("asaman.toml") ? all : all.tableOrEmpty("tool").tableOrEmpty("asaman"))
                  .tableOrEmpty("packages");
          revision
              .orElseThrow()
              .extractFiles(
                  packages.keys().stream()
                      .flatMap(key ->
                          packages
                              .table(key)
                              .parseEach("patches", patch -> path.resolveSibling(patch))
                              .stream())
                      .toList(),
                  root);
        }
      }
      return UnixFileOwnership.readVerifyConfig(beside);
    }
  }

  /// Returns the earlier file, and reports the commit that it is from. Refuses an ambiguous name.
  ///
  /// @param input its folder is a real path
  /// @param scratch an empty folder
  public Earlier of(Path input, Path scratch, ProgressListener listener) throws IOException {
    return of(
        input,
        scratch,
        listener,
        folder -> LocalGitRevision.findMergeBase(folder, reference, environment));
  }

  /// The file as the revision itself has it, and not as its merge base with `HEAD` does.
  public Earlier atTip(Path input, Path scratch, ProgressListener listener) throws IOException {
    return of(
        input,
        scratch,
        listener,
        folder -> LocalGitRevision.resolve(folder, reference, environment));
  }

  private Earlier of(
      Path input, Path scratch, ProgressListener listener, Function<Path, LocalGitRevision> finder)
      throws IOException {
    LocalGitRevision revision;
    try {
      revision = finder.apply(input.resolveSibling(""));
    } catch (AsamanException e) {
      if (isFile()) {
        throwUsageIf(
            mayMeanRevision(),
            "--since "
                + reference
                + " is ambiguous: it is a file, but may mean a revision that this clone lacks",
            Hint.of("fetch the revision and delete the file, or name the file as ./" + reference));
        return ofFile(Path.of(reference), input, scratch);
      }
      throw new AsamanException(
          new Problem.Usage(
              "--since needs a git revision or a regular file: "
                  + ProblemFormatter.oneLine(e.problem())),
          e);
    }
    requireOneMeaning(revision.git());
    listener.note("comparing with commit " + revision.commit() + " (--since " + reference + ")");
    // The search for uv's settings must end here, even if the cache lies in the project.
    Files.createFile(scratch.resolve("pyproject.toml"));
    Path root = Files.createDirectory(scratch.resolve("repository"));
    Path file =
        root.resolve(revision.findPathBeforeRename(revision.git().folder().relativize(input)));
    List<Path> files = new ArrayList<>(List.of(file));
    for (Path folder = file.getParent();
        folder != null && folder.startsWith(root);
        folder = folder.getParent()) {
      SETTINGS.stream().map(folder::resolve).forEach(files::add);
    }
    InlineScriptMetadata.readForLock(input)
        .flatMap(_ -> InlineScriptMetadata.scriptPath(file))
        .ifPresent(files::add);
    revision.extractFiles(files, root);
    return new Earlier(file, root, Optional.of(revision));
  }

  private boolean isFile() {
    return ExceptionTranslator.tryParse(() -> Path.of(reference))
        .filter(Files::isRegularFile)
        .isPresent();
  }

  /// The change under review could add a file named `main` to a clone that lacks this branch.
  private boolean mayMeanRevision() {
    Path file = Path.of(reference);
    return !file.isAbsolute()
        && !reference.matches("\\..*|.*\\.(txt|in|lock|toml|old|bak|orig)\\b[^/]*")
        && (AmbiguousGitRevisionCheck.forRevision(reference).stream()
                .anyMatch(AmbiguousGitRevisionCheck::looksLikeRevision)
            || LocalGitRevision.mayBeCommitted(file, environment));
  }

  private void requireOneMeaning(GitRunner git) {
    for (AmbiguousGitRevisionCheck name : AmbiguousGitRevisionCheck.forRevision(reference)) {
      List<String> meanings = name.findConflicts(git);
      throwUsageIf(
          !meanings.isEmpty(),
          "--since " + reference + " is ambiguous: it can mean " + String.join(" or ", meanings),
          Hint.of(
              "delete the tag or branch that you do not mean, or give a full ref name or commit hash"));
    }
    throwUsageIf(
        isFile(),
        "--since " + reference + " is ambiguous: it is both a git revision and a file",
        Hint.of("give a full ref name or commit hash, or name the file as ./" + reference));
  }

  /// A copy such as `uv.lock.old` has the format of today's file.
  private Earlier ofFile(Path older, Path input, Path scratch) throws IOException {
    throwUsageIf(
        Files.exists(input) && Files.isSameFile(older, input),
        "--since " + reference + " is the file to verify",
        Hint.of("name an older copy or a git revision"));
    boolean renamed =
        DependencyFileReader.isLock(input)
            && !DependencyFileReader.isLock(older)
            && !reference.endsWith(".txt");
    return new Earlier(
        renamed ? Files.copy(older, scratch.resolve(String.valueOf(input.getFileName()))) : older,
        scratch,
        Optional.empty());
  }

  @Override
  public String toString() {
    return reference;
  }
}
