package org.asaman.engine.lock.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Where the lock of a requirements file lies: `requirements.build.toml` beside `requirements.txt`,
/// `uv.lock.build.toml` beside `uv.lock`.
public final class BuildLockFile {
  private static final String SUFFIX = ".build.toml";

  /// The lock of a project's own build tools.
  public static final String OF_PROJECT = "pyproject" + SUFFIX;

  private BuildLockFile() {}

  public static Path ofProject(Path folder) {
    return folder.resolve(OF_PROJECT).normalize();
  }

  public static Optional<MultiTargetLock> readProject(Path folder) {
    return read(ofProject(folder), folder);
  }

  public static Path of(Path requirements) {
    String name = String.valueOf(requirements.getFileName());
    return requirements.resolveSibling(name.replaceFirst("(?<=.)\\.txt$", "") + SUFFIX);
  }

  /// The files of a project that have a lock beside them.
  public static List<Path> lockedIn(Path folder) {
    return Stream.of(folder, folder.resolve("requirements"))
        .flatMap(one -> ProjectFiles.glob(one, "*" + SUFFIX).stream())
        .map(lock -> lock.toString().replaceFirst(Pattern.quote(SUFFIX) + "$", ""))
        .flatMap(stem ->
            Stream.of(
                    stem.matches(".*\\.(lock|toml|in|pip)") ? stem : stem + ".txt",
                    stem,
                    stem + ".txt")
                .map(Path::of)
                .filter(Files::isRegularFile)
                .limit(1))
        .toList();
  }

  /// The lock of a requirements file, if there is one; that of a stranger is refused.
  public static Optional<MultiTargetLock> read(Path requirements) {
    return read(of(requirements), requirements);
  }

  /// Reads the lock of a requirements file or a project's folder.
  public static Optional<MultiTargetLock> read(Path file, Path input) {
    return read(file, input, /* toRenew= */ false);
  }

  private static Optional<MultiTargetLock> read(Path file, Path input, boolean toRenew) {
    if (!Files.exists(FileSnapshot.track(file))) {
      return Optional.empty();
    }
    FileOwnership.requireTrusted(file, input);
    return FileSnapshot.parseCached(
        file, List.of(MultiTargetLock.class, toRenew), () -> parse(file, input, toRenew));
  }

  /// Reads a lock that may have merge conflicts, keeping only what is still valid after the merge.
  public static Optional<MultiTargetLock> readForUpdate(Path file, Path input) {
    return read(file, input, /* toRenew= */ true);
  }

  private static Optional<MultiTargetLock> parse(Path file, Path input, boolean toRenew) {
    String text = TomlTableReader.text(file, TomlTableReader.LOCK_LIMIT, BuildLockReader.HINT);
    BuildLockReader reader =
        new BuildLockReader(file.toAbsolutePath().resolveSibling(""), Files.isDirectory(input), toRenew);
    List<MultiTargetLock> sides =
        (toRenew ? MergeConflict.splitSides(text) : List.of(text))
            .stream().map(side -> reader.read(file.toString(), side)).toList();
    return Optional.of(
        toRenew ? LockConflictResolver.of(sides.getFirst(), sides.getLast()) : sides.getFirst());
  }

  /// The options that a lock was made with.
  public static PackageSelection choice(Path file) {
    return Files.exists(file)
        ? FileSnapshot.parseCached(
            file,
            PackageSelection.class,
            () -> LockHeader.recorded(file.toString(), ProjectFiles.readText(file)))
        : PackageSelection.DEFAULT;
  }

  /// What a lock says of itself.
  ///
  /// @param content reads the whole lock, and throws if it is damaged
  public static LockHeader summary(Path file, Supplier<Optional<MultiTargetLock>> content) {
    try {
      return content.get().map(lock -> LockHeader.of(choice(file), lock)).orElse(LockHeader.NONE);
    } catch (AsamanException _) {
      return LockHeader.ofDamaged(choice(file), ProjectFiles.readText(file));
    }
  }

  /// The lock of a requirements file as it would be read from its file.
  public static MultiTargetLock asWritten(MultiTargetLock lock, PackageSelection choice, Path file) {
    return BuildLockReader.read(
        file.toString(), render(lock, choice, file), file.toAbsolutePath().resolveSibling(""));
  }

  /// The text of a lock that will lie at `file`.
  public static String render(MultiTargetLock lock, PackageSelection choice, Path file) {
    String text = BuildLockWriter.text(lock, choice, file.toAbsolutePath().resolveSibling(""));
    if (text.getBytes(StandardCharsets.UTF_8).length > TomlTableReader.LOCK_LIMIT) {
      throw AsamanException.badFile(
          file,
          "would be larger than " + (TomlTableReader.LOCK_LIMIT >> 20) + " MiB",
          "lock fewer Pythons or groups");
    }
    return text;
  }

  /// Writes a lock as a whole or not at all; a file with the same text below its first comment is
  /// left alone.
  ///
  /// @return whether anything changed
  public static boolean write(MultiTargetLock lock, PackageSelection choice, Path file) {
    byte[] text = render(lock, choice, file).getBytes(StandardCharsets.UTF_8);
    try {
      if (Files.isRegularFile(file)
          && Files.size(file) <= TomlTableReader.LOCK_LIMIT
          && withoutHeader(Files.readAllBytes(file)).equals(withoutHeader(text))) {
        return false;
      }
      AtomicFile.write(file, out -> out.write(text));
      return true;
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "name another folder");
    }
  }

  private static String withoutHeader(byte[] lock) {
    return new String(lock, StandardCharsets.ISO_8859_1).replaceFirst("\\A(#.*\n){1,2}", "");
  }
}
