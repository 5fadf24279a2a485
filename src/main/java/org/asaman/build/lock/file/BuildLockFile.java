package org.asaman.build.lock.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.GitMergeConflictParser;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.UnixFileOwnership;

/// Reads and writes build lock files.
public final class BuildLockFile {
  /// Matches a TOML string or a comment, so that a `#` inside a string is skipped.
  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'[^'\\n]*+'|(#[^\\r\\n]*+)");

  private BuildLockFile() {}

  public static Optional<MultiTargetBuildLock> readProject(Path folder) {
    return read(BuildLockPaths.pathForProject(folder), folder);
  }

  /// Reads the build lock file that belongs to a requirements file. Returns empty if there is no
  /// build lock file, and throws if its owner is untrusted.
  public static Optional<MultiTargetBuildLock> read(Path requirements) {
    return read(BuildLockPaths.pathFor(requirements), requirements);
  }

  /// Reads the build lock at `file`, if it exists.
  ///
  /// @param input the requirements file or project folder that the lock belongs to
  public static Optional<MultiTargetBuildLock> read(Path file, Path input) {
    return read(file, input, /* forUpdate= */ false);
  }

  private static Optional<MultiTargetBuildLock> read(Path file, Path input, boolean forUpdate) {
    if (!InputFile.of(file).exists()) {
      return Optional.empty();
    }
    UnixFileOwnership.requireTrusted(file, input);
    return InputFile.of(file)
        .parse(List.of(MultiTargetBuildLock.class, forUpdate), () -> parse(file, input, forUpdate));
  }

  /// Reads a build lock file that is about to be updated.
  ///
  /// The file may contain git merge conflicts. The result then has the entries from both sides,
  /// except those that contradict each other.
  public static Optional<MultiTargetBuildLock> readForUpdate(Path file, Path input) {
    return read(file, input, /* forUpdate= */ true);
  }

  private static Optional<MultiTargetBuildLock> parse(Path file, Path input, boolean forUpdate) {
    String text =
        TomlTableReader.readText(
            file, TomlTableReader.MAX_LOCK_BYTES, BuildLockReader.RECREATE_HINT);
    BuildLockReader reader =
        new BuildLockReader(
            file.toAbsolutePath().resolveSibling(""),
            FileAccessTracker.isDirectory(input),
            forUpdate);
    List<MultiTargetBuildLock> sides =
        (forUpdate ? GitMergeConflictParser.splitSides(text) : List.of(text))
            .stream().map(side -> reader.read(file.toString(), side)).toList();
    return Optional.of(
        forUpdate
            ? LockMergeConflictResolver.merge(sides.getFirst(), sides.getLast())
            : sides.getFirst());
  }

  /// Returns the `--extra`, `--group` and `--only-binary` options stored in a build lock. Returns
  /// the defaults if the file does not exist.
  public static DependencySelectionOptions readSelection(Path file) {
    return InputFile.of(file).exists()
        ? InputFile.of(file)
            .parse(
                DependencySelectionOptions.class,
                () ->
                    BuildLockHeader.parseSelection(
                        file.toString(), ProjectDependencyFiles.readText(file)))
        : DependencySelectionOptions.DEFAULT;
  }

  /// Returns the options that a build lock file was created with, such as its Python versions.
  ///
  /// First tries to parse the whole file with `lockReader`. If that fails because the file is
  /// damaged, recovers the options that are still readable.
  public static BuildLockHeader readHeader(
      Path file, Supplier<Optional<MultiTargetBuildLock>> lockReader) {
    try {
      return lockReader
          .get()
          .map(lock -> BuildLockHeader.of(readSelection(file), lock))
          .orElse(BuildLockHeader.NONE);
    } catch (AsamanException _) {
      return BuildLockHeader.recover(readSelection(file), ProjectDependencyFiles.readText(file));
    }
  }

  /// Converts a build lock to TOML and parses it back, in memory. Paths are resolved as if the TOML
  /// were saved at `file`.
  public static MultiTargetBuildLock roundTrip(
      MultiTargetBuildLock lock, DependencySelectionOptions selection, Path file) {
    return BuildLockReader.read(
        file.toString(), render(lock, selection, file), file.toAbsolutePath().resolveSibling(""));
  }

  /// Converts a build lock to TOML text, with paths relative to the folder of `file`. Throws if the
  /// text exceeds asaman's size limit for lock files.
  public static String render(
      MultiTargetBuildLock lock, DependencySelectionOptions selection, Path file) {
    String text = BuildLockWriter.render(lock, selection, file.toAbsolutePath().resolveSibling(""));
    if (text.getBytes(StandardCharsets.UTF_8).length > TomlTableReader.MAX_LOCK_BYTES) {
      throw AsamanException.badFile(
          file,
          "the build lock would be larger than " + (TomlTableReader.MAX_LOCK_BYTES >> 20) + " MiB",
          Hint.of("select fewer Python versions or dependency groups"));
    }
    return text;
  }

  /// Whether `file` already has this lock, in any format, and no comment that asaman does not
  /// write.
  public static boolean isCurrent(
      MultiTargetBuildLock lock, DependencySelectionOptions selection, Path file) {
    String expected = render(lock, selection, file);
    if (ProjectDependencyFiles.readText(file).equals(expected)) {
      return true;
    }
    Path input =
        file.endsWith(BuildLockPaths.PROJECT_LOCK_NAME)
            ? file.toAbsolutePath().resolveSibling("")
            : file;
    return ExceptionTranslator.tryFind(() ->
            read(file, input)
                .filter(stored -> render(stored, readSelection(file), file).equals(expected)))
        // Rendering omits the files that no build uses, but they must not stay in the lock unseen.
        .filter(stored -> toolHashes(lock).containsAll(toolHashes(stored)))
        .filter(_ -> findUnknownComment(file, () -> expected).isEmpty())
        .isPresent();
  }

  private static Set<Hash> toolHashes(MultiTargetBuildLock lock) {
    return lock.allLocks().stream()
        .flatMap(target -> target.requirements().values().stream())
        .flatMap(tool -> tool.files().stream())
        .flatMap(toolFile -> toolFile.hashes().stream())
        .collect(Collectors.toSet());
  }

  /// Returns the first comment in `file` that is neither a header nor a line of `expected`.
  public static Optional<String> findUnknownComment(Path file, Supplier<String> expected) {
    String headers =
        String.join(
            "\n", BuildLockWriter.HEADER, BuildLockWriter.SYNC_HEADER, BuildLockV1Converter.HEADER);
    Supplier<Set<String>> expectedLines =
        new Lazy<>(() -> expected.get().lines().collect(Collectors.toSet()));
    return ProjectDependencyFiles.readText(file)
        .lines()
        .filter(line -> line.contains("#"))
        .flatMap(line -> STRING_OR_COMMENT.matcher(line).results())
        .flatMap(match -> Stream.ofNullable(match.group(1)))
        .filter(comment -> headers.lines().noneMatch(comment::equals))
        .filter(comment ->
            !expectedLines.get().contains(BuildLockV1Converter.uncommentOptions(comment)))
        .findFirst();
  }

  /// Writes a build lock file atomically, unless the file [is current][#isCurrent].
  ///
  /// @return true if the file was written
  public static boolean write(
      MultiTargetBuildLock lock, DependencySelectionOptions selection, Path file) {
    if (isCurrent(lock, selection, file)) {
      return false;
    }
    byte[] bytes = render(lock, selection, file).getBytes(StandardCharsets.UTF_8);
    try {
      AtomicFile.write(file, out -> out.write(bytes));
      return true;
    } catch (IOException e) {
      throw AsamanException.badFile(
          file,
          "failed to write the build lock",
          e,
          Hint.of("check that its directory exists and is writable"));
    }
  }
}
