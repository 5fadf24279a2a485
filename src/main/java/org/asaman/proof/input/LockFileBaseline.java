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
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.python.RequestedPythonVersion;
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
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.toml.TomlTableReader;

/// The baseline that `verify --since` compares the current lock file with.
///
/// @param reference a Git revision such as `origin/main`, or the path of an older copy of the lock
///   file
/// @param environment the process's environment variables
public record LockFileBaseline(String reference, Map<String, String> environment) {
  /// The settings files of asaman and of all package managers.
  static final List<String> SETTINGS_FILE_NAMES =
      Stream.concat(
              Stream.of("asaman.toml", AcceptedFindingsFile.FILE_NAME, "pyproject.toml"),
              PackageManager.lockAdapters().flatMap(adapter -> adapter.settingsFiles().stream()))
          .toList();

  private static final long MAX_SETTINGS_BYTES = 4L << 20;

  /// An earlier version of a lock or requirements file.
  ///
  /// @param file the path of the earlier version; may not exist if the file was added later
  /// @param root the temporary directory that holds the files extracted from Git
  /// @param revision the Git revision that the file comes from, or empty if the user supplied the
  ///   file directly
  public record FileSnapshot(Path file, Path root, Optional<LocalGitRevision> revision) {
    /// Replaces the path of the temporary Git checkout in `text` with the path of the user's
    /// working tree.
    String toWorkingTreePaths(String text) {
      return revision
          .map(gitRevision -> gitRevision.git().folder())
          .map(repositoryRoot ->
              text.replace(root.toUri().toString(), repositoryRoot.toUri().toString())
                  .replace(root.toString(), repositoryRoot.toString()))
          .orElse(text);
    }

    /// Returns true if all `files` are inside the temporary Git checkout.
    boolean containsAll(List<Path> files) {
      return files.stream().allMatch(path -> path.normalize().startsWith(root));
    }

    /// Extracts from Git every file that this requirements file includes with `-r` or `-c`,
    /// recursively.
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

    /// Reads the project's asaman settings as they were in the earlier Git revision.
    ProjectConfig readSettings() {
      return readSettingsBeside(ProjectDependencyFiles.settingsLookupPath(file));
    }

    /// Reads the settings from the `asaman.toml` or `pyproject.toml` next to `extractedFile`.
    ///
    /// @param extractedFile a file extracted from an earlier Git revision
    public ProjectConfig readSettingsBeside(Path extractedFile) {
      // The settings may refer to patch files, so first extract those from the same revision.
      for (String name : List.of("asaman.toml", "pyproject.toml")) {
        Path path = extractedFile.resolveSibling(name);
        if (Files.isRegularFile(path)) {
          TomlTableReader document = TomlTableReader.read(path, MAX_SETTINGS_BYTES);
          TomlTableReader packages =
              (name.equals("asaman.toml")
                      ? document
                      : document.tableOrEmpty("tool").tableOrEmpty("asaman"))
                  .tableOrEmpty("packages");
          List<Path> patches = new ArrayList<>();
          for (String key : packages.keys()) {
            TomlTableReader table = packages.table(key);
            table
                .mapStringsAndTables("patches", patch -> patch, patch -> patch.string("path"))
                .forEach(
                    patch -> patches.add(table.parseValue("patches", patch, path::resolveSibling)));
          }
          revision.orElseThrow().extractFiles(patches, root);
        }
      }
      return UnixFileOwnership.readVerifyConfig(extractedFile);
    }
  }

  /// Extracts a lock file as it was at the merge base of `HEAD` and the `--since` revision. If
  /// `--since` names a file instead, returns that file.
  ///
  /// @param lockFile the current lock file, under the real path of its directory
  /// @param scratchDirectory an empty directory for the extracted files
  /// @throws AsamanException if `--since` is ambiguous, as when it names both a branch and a file
  public FileSnapshot extractAtMergeBase(
      Path lockFile, Path scratchDirectory, ProgressListener listener) throws IOException {
    return extractSnapshot(
        lockFile,
        scratchDirectory,
        listener,
        directory -> LocalGitRevision.findMergeBase(directory, reference, environment));
  }

  /// Returns the merge base of `HEAD` and the `--since` revision. Returns empty if `--since` is not
  /// a revision in the repository of `directory`, for example because it is a file.
  public Optional<LocalGitRevision> findMergeBase(Path directory) {
    return ExceptionTranslator.tryGet(
        () -> LocalGitRevision.findMergeBase(directory, reference, environment));
  }

  /// Extracts the lock file `input` into `scratchDirectory`, as it was in the commit that `--since`
  /// names.
  public FileSnapshot extractAtRevision(
      Path input, Path scratchDirectory, ProgressListener listener) throws IOException {
    return extractSnapshot(
        input,
        scratchDirectory,
        listener,
        directory -> LocalGitRevision.resolve(directory, reference, environment));
  }

  private FileSnapshot extractSnapshot(
      Path input,
      Path scratchDirectory,
      ProgressListener listener,
      Function<Path, LocalGitRevision> revisionFinder)
      throws IOException {
    LocalGitRevision revision;
    try {
      revision = revisionFinder.apply(input.resolveSibling(""));
    } catch (AsamanException e) {
      if (isFile()) {
        if (mayMeanRevision()) {
          throw createAmbiguousReferenceError(
              "it is a file, but may mean a git revision that is missing from this clone",
              Hint.of("to use the revision, fetch it and delete the file"),
              createUseFileHint());
        }
        return createSnapshotFromOlderFile(Path.of(reference), input, scratchDirectory);
      }
      throw AsamanException.usage(
          Message.of("`--since` needs a git revision or a regular file")
              .withCause(ProblemFormatter.message(e.problem())),
          e);
    }
    requireUnambiguousReference(revision.git());
    listener.note("comparing with commit " + revision.commit() + " (`--since " + reference + "`)");
    return extract(revision, input, scratchDirectory);
  }

  /// Extracts `input` from `revision` into `scratchDirectory`, together with the settings files in
  /// its parent directories.
  public static FileSnapshot extract(LocalGitRevision revision, Path input, Path scratchDirectory)
      throws IOException {
    // An empty pyproject.toml stops the upward search for uv's settings. Otherwise the search could
    // reach the current project, if the cache directory is inside it.
    Files.createFile(scratchDirectory.resolve("pyproject.toml"));
    Path root = Files.createDirectory(scratchDirectory.resolve("repository"));
    Path file =
        root.resolve(revision.findPathBeforeRename(revision.git().folder().relativize(input)));
    List<Path> files = new ArrayList<>(List.of(file));
    for (Path directory = file.getParent();
        directory != null && directory.startsWith(root);
        directory = directory.getParent()) {
      SETTINGS_FILE_NAMES.stream().map(directory::resolve).forEach(files::add);
      RequestedPythonVersion.VERSION_FILE_NAMES.stream()
          .map(directory::resolve)
          .forEach(files::add);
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

  /// Returns true if the `--since` argument names a file but may have been meant as a Git revision,
  /// as with a file named `main`.
  private boolean mayMeanRevision() {
    // If a clone lacks the branch `main`, a malicious change could add a file named `main`.
    // `--since main` would then skip every package that the attacker lists in that file.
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
      if (!conflicts.isEmpty()) {
        throw createAmbiguousReferenceError(
            "it can mean " + String.join(" or ", conflicts),
            Hint.of("pass a full ref name or commit hash"),
            Hint.of("or delete the tag or branch that you do not mean"));
      }
    }
    if (isFile()) {
      throw createAmbiguousReferenceError(
          "it is both a git revision and a file",
          Hint.of("to use the revision, pass a full ref name or commit hash"),
          createUseFileHint());
    }
  }

  private AsamanException createAmbiguousReferenceError(String cause, Hint... hints) {
    return AsamanException.usage(
        Message.of("`--since " + reference + "` is ambiguous", hints).withCause(cause));
  }

  private Hint createUseFileHint() {
    return Hint.of("to use the file, pass `--since ./" + reference + "`");
  }

  /// Creates a snapshot from an older copy of `currentFile` that the user supplied, such as
  /// `uv.lock.old`.
  private FileSnapshot createSnapshotFromOlderFile(
      Path olderFile, Path currentFile, Path scratchDirectory) throws IOException {
    throwUsageIf(
        Files.exists(currentFile) && Files.isSameFile(olderFile, currentFile),
        "`--since " + reference + "` would compare the file to verify with itself",
        Hint.of("pass an older copy of the file, or a git revision"));
    // The file name determines the lock format, so copy a file such as `uv.lock.old` to the name of
    // `currentFile`.
    boolean needsLockFileName =
        DependencyFileReader.isLock(currentFile)
            && !DependencyFileReader.isLock(olderFile)
            && !reference.endsWith(".txt");
    return new FileSnapshot(
        needsLockFileName
            ? Files.copy(
                olderFile, scratchDirectory.resolve(String.valueOf(currentFile.getFileName())))
            : olderFile,
        scratchDirectory,
        Optional.empty());
  }

  @Override
  public String toString() {
    return reference;
  }
}
