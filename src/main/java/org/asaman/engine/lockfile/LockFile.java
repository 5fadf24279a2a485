package org.asaman.engine.lockfile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.store.Owners;
import org.asaman.engine.store.WholeFile;
import org.asaman.engine.toolchain.BuildRules;
import org.asaman.engine.toolchain.ToolchainSpec;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;

/// Where the lock of a requirements file lies: `requirements.build.toml` beside `requirements.txt`,
/// `uv.lock.build.toml` beside `uv.lock`.
public final class LockFile {
  private static final String SUFFIX = ".build.toml";

  /// The lock of a project's own build tools.
  public static final String OF_PROJECT = "pyproject" + SUFFIX;

  private static final Pattern HERMETIC =
      Pattern.compile("(?m)^ *spec *= *[\"']([\\w.,= ]{0,200}python=[\\w.,= ]{1,200})");

  private LockFile() {}

  public static Path ofProject(Path folder) {
    return folder.resolve(OF_PROJECT).normalize();
  }

  public static Optional<BuildLock> readProject(Path folder) {
    Path file = ofProject(folder);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Owners.require(file, folder);
    return Optional.of(LockReader.read(file, true));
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
            Stream.of(stem + ".txt", stem).map(Path::of).filter(Files::isRegularFile).limit(1))
        .toList();
  }

  /// The lock of a requirements file, if there is one; that of a stranger is refused.
  public static Optional<BuildLock> read(Path requirements) {
    Path file = of(requirements);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Owners.require(file, requirements);
    return Optional.of(LockReader.read(file));
  }

  /// Whether a lock that may be damaged, as by a merge, says that its tools are built from source.
  public static boolean saysFromSource(Path requirements) {
    try {
      return Files.readString(of(requirements), StandardCharsets.ISO_8859_1)
          .contains("\nbuild-deps = \"source\"\n");
    } catch (IOException _) {
      return false; // there is none
    }
  }

  /// The toolchain of a lock that says it is hermetic. The rest of it is not read, and may be
  /// damaged.
  public static Optional<ToolchainSpec> saysHermetic(Path file) {
    try {
      String text =
          Files.isRegularFile(file) && Files.size(file) <= LockReader.LIMIT
              ? Files.readString(file, StandardCharsets.ISO_8859_1)
              : "";
      BuildRules rules =
          Stream.of(BuildRules.values())
              .filter(one -> text.contains("\nbuild-rules = " + one))
              .findFirst()
              .orElse(BuildRules.FIRST);
      return HERMETIC
          .matcher(text)
          .results()
          .findFirst()
          .map(line -> ToolchainSpec.parse(line.group(1)).with(rules));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty(); // reading the whole lock says what is wrong
    }
  }

  /// Whether the text of a lock names a hermetic toolchain. The rest of it may be wrong.
  public static boolean namesHermetic(String text) {
    return HERMETIC.matcher(text).find();
  }

  /// Writes a lock as a whole or not at all; a file with the very same text is left alone.
  ///
  /// @return whether anything changed
  public static boolean write(BuildLock lock, Path file) {
    byte[] text =
        LockWriter.text(lock, file.toAbsolutePath().resolveSibling(""))
            .getBytes(StandardCharsets.UTF_8);
    try {
      if (Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), text)) {
        return false;
      }
      WholeFile.write(file, out -> out.write(text));
      return true;
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "name another folder");
    }
  }
}
