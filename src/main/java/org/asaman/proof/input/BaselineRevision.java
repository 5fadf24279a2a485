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
  private static final List<String> SETTINGS_FILE_NAMES =
      Stream.of(
              List.of("asaman.toml", AcceptedFindingsFile.FILE_NAME, "pyproject.toml"),
              PackageManager.lockAdapters()
                  .flatMap(format -> format.settingsFiles().stream())
                  .toList(),
              List.of(".python-version"))
          .flatMap(List::stream)
          .toList();
  private static final long MAX_SETTINGS_BYTES = 4L << 20;

  /// An input file as it was.
  ///
  /// @param file it need not exist
  /// @param root holds the copies of the revision's files
  public record FileSnapshot(Path file, Path root, Optional<LocalGitRevision> revision) {
    /// Replaces the paths of copies with those of today's files.
    String toWorkingTreePaths(String text) {
      return revision
          .map(gitRevision -> gitRevision.git().folder())
          .map(repositoryRoot ->
              text.replace(root.toUri().toString(), repositoryRoot.toUri().toString())
                  .replace(root.toString(), repositoryRoot.toString()))
          .orElse(text);
    }

    /// Copies the files that a requirements file includes, level by level.
    public void extractIncludedFiles(DependencyFileReader reader) {
      if (revision.isPresent() && !DependencyFileReader.isLock(file)) {
        Set<Path> seenFiles = new HashSet<>(Set.of(file));
        List<Path> pendingFiles;
        do {
          pendingFiles =
              reader.read(file, new ArrayList<>()).files().stream().filter(seenFiles::add).toList();
          revision.get().extractFiles(pendingFiles, root);
        } while (!pendingFiles.isEmpty());
      }
    }

    /// The settings of the revision, with the patches that they name.
    ProjectConfig readSettings() {
      return readSettingsBeside(ProjectDependencyFiles.settingsLookupPath(file));
    }

    /// The same for those beside a path of the copy.
    public ProjectConfig readSettingsBeside(Path siblingPath) {
      for (String name : List.of("asaman.toml", "pyproject.toml")) {
        Path path = siblingPath.resolveSibling(name);
        if (Files.isRegularFile(path)) {
          TomlTableReader document = TomlTableReader.readSettings(path, MAX_SETTINGS_BYTES);
          TomlTableReader packages =
              (name.equals("asaman.toml")
                      ? document
                      : document.tableOrEmpty("tool").tableOrEmpty("asaman"))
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
      return UnixFileOwnership.readVerifyConfig(siblingPath);
    }
  }

  /// Returns the earlier file, and reports the commit that it is from. Refuses an ambiguous name.
  ///
  /// @param input its folder is a real path
  /// @param scratch an empty folder
  public FileSnapshot extractAtMergeBase(Path input, Path scratch, ProgressListener listener)
      throws IOException {
    return extractSnapshot(
        input,
        scratch,
        listener,
        directory -> LocalGitRevision.findMergeBase(directory, reference, environment));
  }

  /// The file as the revision itself has it, and not as its merge base with `HEAD` does.
  public FileSnapshot extractAtRevision(Path input, Path scratch, ProgressListener listener)
      throws IOException {
    return extractSnapshot(
        input,
        scratch,
        listener,
        directory -> LocalGitRevision.resolve(directory, reference, environment));
  }

  private FileSnapshot extractSnapshot(
      Path input,
      Path scratch,
      ProgressListener listener,
      Function<Path, LocalGitRevision> revisionFinder)
      throws IOException {
    LocalGitRevision revision;
    try {
      revision = revisionFinder.apply(input.resolveSibling(""));
    } catch (AsamanException e) {
      if (isFile()) {
        throwUsageIf(
            mayMeanRevision(),
            "--since "
                + reference
                + " is ambiguous: it is a file, but may mean a revision that this clone lacks",
            Hint.of("fetch the revision and delete the file, or name the file as ./" + reference));
        return snapshotFromFile(Path.of(reference), input, scratch);
      }
      throw new AsamanException(
          new Problem.Usage(
              "--since needs a git revision or a regular file: "
                  + ProblemFormatter.oneLine(e.problem())),
          e);
    }
    requireUnambiguousReference(revision.git());
    listener.note("comparing with commit " + revision.commit() + " (--since " + reference + ")");
    // The search for uv's settings must end here, even if the cache lies in the project.
    Files.createFile(scratch.resolve("pyproject.toml"));
    Path root = Files.createDirectory(scratch.resolve("repository"));
    Path file =
        root.resolve(revision.findPathBeforeRename(revision.git().folder().relativize(input)));
    List<Path> files = new ArrayList<>(List.of(file));
    for (Path directory = file.getParent();
        directory != null && directory.startsWith(root);
        directory = directory.getParent()) {
      SETTINGS_FILE_NAMES.stream().map(directory::resolve).forEach(files::add);
    }
    InlineScriptMetadata.readForLock(input)
        .flatMap(_ -> InlineScriptMetadata.scriptPath(file))
        .ifPresent(files::add);
    revision.extractFiles(files, root);
    return new FileSnapshot(file, root, Optional.of(revision));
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

  private void requireUnambiguousReference(GitRunner git) {
    for (AmbiguousGitRevisionCheck ambiguityCheck :
        AmbiguousGitRevisionCheck.forRevision(reference)) {
      List<String> conflicts = ambiguityCheck.findConflicts(git);
      throwUsageIf(
          !conflicts.isEmpty(),
          "--since " + reference + " is ambiguous: it can mean " + String.join(" or ", conflicts),
          Hint.of(
              "delete the tag or branch that you do not mean, or give a full ref name or commit hash"));
    }
    throwUsageIf(
        isFile(),
        "--since " + reference + " is ambiguous: it is both a git revision and a file",
        Hint.of("give a full ref name or commit hash, or name the file as ./" + reference));
  }

  /// A copy such as `uv.lock.old` has the format of today's file.
  private FileSnapshot snapshotFromFile(Path baselineFile, Path input, Path scratch)
      throws IOException {
    throwUsageIf(
        Files.exists(input) && Files.isSameFile(baselineFile, input),
        "--since " + reference + " is the file to verify",
        Hint.of("name an older copy or a git revision"));
    boolean needsLockFileName =
        DependencyFileReader.isLock(input)
            && !DependencyFileReader.isLock(baselineFile)
            && !reference.endsWith(".txt");
    return new FileSnapshot(
        needsLockFileName
            ? Files.copy(baselineFile, scratch.resolve(String.valueOf(input.getFileName())))
            : baselineFile,
        scratch,
        Optional.empty());
  }

  @Override
  public String toString() {
    return reference;
  }
}
