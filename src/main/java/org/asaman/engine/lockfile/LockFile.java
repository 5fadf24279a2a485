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
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.Table;
import org.asaman.formats.toml.TomlText;
import org.asaman.formats.wheel.WheelName;

/// Where the lock of a requirements file lies: `requirements.build.toml` beside `requirements.txt`,
/// `uv.lock.build.toml` beside `uv.lock`.
public final class LockFile {
  private static final String SUFFIX = ".build.toml";

  /// The lock of a project's own build tools.
  public static final String OF_PROJECT = "pyproject" + SUFFIX;

  private static final Pattern HERMETIC =
      Pattern.compile("(?m)^ *spec *= *[\"']([\\w.,= ]{0,200}python=[\\w.,= ]{1,200})");

  private static final Pattern OPTIONS = Pattern.compile("(?m)^(?:# )?(options *=[^\\]]*])");

  private LockFile() {}

  public static Path ofProject(Path folder) {
    return folder.resolve(OF_PROJECT).normalize();
  }

  public static Optional<LockTargets> readProject(Path folder) {
    return read(ofProject(folder), folder, false);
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
  public static Optional<LockTargets> read(Path requirements) {
    return read(of(requirements), requirements, false);
  }

  /// Reads the lock of a requirements file or a project's folder.
  ///
  /// @param toRenew whether to take only what still holds after a merge
  public static Optional<LockTargets> read(Path file, Path input, boolean toRenew) {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Owners.require(file, input);
    String text = Table.text(file, Table.LOCK_LIMIT, LockReader.HINT);
    LockReader reader =
        new LockReader(file.toAbsolutePath().resolveSibling(""), Files.isDirectory(input), toRenew);
    List<LockTargets> sides =
        (toRenew ? MergeConflict.sides(text) : List.of(text))
            .stream().map(side -> reader.read(file.toString(), side)).toList();
    return Optional.of(
        toRenew ? LockMerge.of(sides.getFirst(), sides.getLast()) : sides.getFirst());
  }

  /// The packages that a lock was made for. Only its first lines are read. In a conflict, both
  /// sides count.
  public static PackageChoice choice(Path file) {
    String start = start(file);
    List<String> options =
        OPTIONS
            .matcher(start)
            .results()
            .flatMap(line ->
                Table.parse(file.toString(), line.group(1), "correct its 'options'")
                    .texts("options")
                    .stream())
            .toList();
    try {
      return PackageChoice.parse(
          options, start.contains("\ncreated-by = " + TomlText.string(LockWriter.SYNC)));
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, String.valueOf(e.getMessage()), "correct its 'options'");
    }
  }

  /// The projects whose published wheels a lock pins. Earlier versions of asaman recorded no
  /// options.
  public static List<ProjectName> published(Path file) {
    return start(file)
        .lines()
        .dropWhile(line -> !line.startsWith("only-binary"))
        .takeWhile(line -> !line.equals("]"))
        .flatMap(
            line -> WheelName.tryParse(line.replaceFirst("^[^\"]*\"([^\"]*).*", "$1")).stream())
        .map(WheelName::name)
        .toList();
  }

  /// Whether a lock that may be damaged, as by a merge, says that its tools are built from source.
  public static boolean saysFromSource(Path requirements) {
    return start(of(requirements)).contains("\nbuild-deps = \"source\"");
  }

  /// The toolchains of a lock that says it is hermetic. The rest of it is not read, and may be
  /// damaged.
  public static List<ToolchainSpec> saysHermetic(Path file) {
    try {
      String text =
          Files.isRegularFile(file) && Files.size(file) <= Table.LOCK_LIMIT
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
          .limit(rules.isFirst() ? 1 : LockTargets.MOST)
          .map(line -> ToolchainSpec.parse(line.group(1)).with(rules))
          .toList();
    } catch (IOException | IllegalArgumentException _) {
      return List.of(); // reading the whole lock says what is wrong
    }
  }

  /// Whether a lock is for the Python of this machine. A missing or an empty one is not.
  public static boolean saysNotHermetic(Path file) {
    String start = start(file);
    return start.contains("\n[interpreter]") && !namesHermetic(start);
  }

  private static String start(Path file) {
    return ProjectFiles.start(file, 1 << 17);
  }

  /// Whether the text of a lock names a hermetic toolchain. The rest of it may be wrong.
  public static boolean namesHermetic(String text) {
    return HERMETIC.matcher(text).find();
  }

  /// Writes a lock as a whole or not at all; a file with the very same text is left alone.
  ///
  /// @return whether anything changed
  public static boolean write(LockTargets lock, PackageChoice choice, Path file) {
    byte[] text =
        LockWriter.text(lock, choice, file.toAbsolutePath().resolveSibling(""))
            .getBytes(StandardCharsets.UTF_8);
    if (text.length > Table.LOCK_LIMIT) {
      throw AsamanException.badFile(
          file,
          "would be larger than " + (Table.LOCK_LIMIT >> 20) + " MiB",
          "lock fewer Pythons or groups");
    }
    try {
      if (Files.isRegularFile(file)
          && Files.size(file) == text.length
          && Arrays.equals(Files.readAllBytes(file), text)) {
        return false;
      }
      WholeFile.write(file, out -> out.write(text));
      return true;
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "name another folder");
    }
  }
}
