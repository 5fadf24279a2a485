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
import org.asaman.engine.host.files.Owners;
import org.asaman.engine.host.files.WholeFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.Table;

/// Where the lock of a requirements file lies: `requirements.build.toml` beside `requirements.txt`,
/// `uv.lock.build.toml` beside `uv.lock`.
public final class LockFile {
  private static final String SUFFIX = ".build.toml";

  /// The lock of a project's own build tools.
  public static final String OF_PROJECT = "pyproject" + SUFFIX;

  private LockFile() {}

  public static Path ofProject(Path folder) {
    return folder.resolve(OF_PROJECT).normalize();
  }

  public static Optional<LockTargets> readProject(Path folder) {
    return read(ofProject(folder), folder);
  }

  public static Path of(Path requirements) {
    String name = String.valueOf(requirements.getFileName());
    return requirements.resolveSibling(name.replaceFirst("(?<=.)\\.txt$", "") + SUFFIX);
  }

  /// The files of a project that have a lock beside them.
  public static List<Path> lockedIn(Path folder) {
    return Stream.of(folder, folder.resolve("requirements"))
        .flatMap(one -> ProjectFiles.matching(one, "*" + SUFFIX).stream())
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
  public static Optional<LockTargets> read(Path requirements) {
    return read(of(requirements), requirements);
  }

  /// Reads the lock of a requirements file or a project's folder.
  public static Optional<LockTargets> read(Path file, Path input) {
    return read(file, input, /* toRenew= */ false);
  }

  private static Optional<LockTargets> read(Path file, Path input, boolean toRenew) {
    if (!Files.exists(FileSnapshot.track(file))) {
      return Optional.empty();
    }
    Owners.require(file, input);
    return FileSnapshot.parse(
        file, List.of(LockTargets.class, toRenew), () -> parse(file, input, toRenew));
  }

  /// Reads a lock that may have merge conflicts, keeping only what is still valid after the merge.
  public static Optional<LockTargets> readForUpdate(Path file, Path input) {
    return read(file, input, /* toRenew= */ true);
  }

  private static Optional<LockTargets> parse(Path file, Path input, boolean toRenew) {
    String text = Table.text(file, Table.LOCK_LIMIT, LockReader.HINT);
    LockReader reader =
        new LockReader(file.toAbsolutePath().resolveSibling(""), Files.isDirectory(input), toRenew);
    List<LockTargets> sides =
        (toRenew ? MergeConflict.sides(text) : List.of(text))
            .stream().map(side -> reader.read(file.toString(), side)).toList();
    return Optional.of(
        toRenew ? LockMerge.of(sides.getFirst(), sides.getLast()) : sides.getFirst());
  }

  /// The options that a lock was made with.
  public static PackageChoice choice(Path file) {
    return Files.exists(file)
        ? FileSnapshot.parse(
            file,
            PackageChoice.class,
            () -> LockSummary.recorded(file.toString(), ProjectFiles.text(file)))
        : PackageChoice.DEFAULT;
  }

  /// What a lock says of itself.
  ///
  /// @param content reads the whole lock, and throws if it is damaged
  public static LockSummary summary(Path file, Supplier<Optional<LockTargets>> content) {
    try {
      return content.get().map(lock -> LockSummary.of(choice(file), lock)).orElse(LockSummary.NONE);
    } catch (AsamanException _) {
      return LockSummary.ofDamaged(choice(file), ProjectFiles.text(file));
    }
  }

  /// The lock of a requirements file as it would be read from its file.
  public static LockTargets asWritten(LockTargets lock, PackageChoice choice, Path file) {
    return LockReader.read(
        file.toString(), render(lock, choice, file), file.toAbsolutePath().resolveSibling(""));
  }

  /// The text of a lock that will lie at `file`.
  public static String render(LockTargets lock, PackageChoice choice, Path file) {
    String text = LockWriter.text(lock, choice, file.toAbsolutePath().resolveSibling(""));
    if (text.getBytes(StandardCharsets.UTF_8).length > Table.LOCK_LIMIT) {
      throw AsamanException.badFile(
          file,
          "would be larger than " + (Table.LOCK_LIMIT >> 20) + " MiB",
          "lock fewer Pythons or groups");
    }
    return text;
  }

  /// Writes a lock as a whole or not at all; a file with the same text below its first comment is
  /// left alone.
  ///
  /// @return whether anything changed
  public static boolean write(LockTargets lock, PackageChoice choice, Path file) {
    byte[] text = render(lock, choice, file).getBytes(StandardCharsets.UTF_8);
    try {
      if (Files.isRegularFile(file)
          && Files.size(file) <= Table.LOCK_LIMIT
          && withoutHeader(Files.readAllBytes(file)).equals(withoutHeader(text))) {
        return false;
      }
      WholeFile.write(file, out -> out.write(text));
      return true;
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "name another folder");
    }
  }

  private static String withoutHeader(byte[] lock) {
    return new String(lock, StandardCharsets.ISO_8859_1).replaceFirst("\\A(#.*\n){1,2}", "");
  }
}
