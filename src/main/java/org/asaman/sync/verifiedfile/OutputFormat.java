package org.asaman.sync.verifiedfile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.HashPinnedRequirements;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.files.AtomicFile;

/// The format of a verified file, which `asaman-generate --format` selects.
public enum OutputFormat {
  /// A pip requirements file with hashes.
  REQUIREMENTS,

  /// A `pylock.toml` (PEP 751) that refers to each wheel by its path.
  PYLOCK;

  /// Matches the file names that PEP 751 allows: `pylock.toml` and `pylock.NAME.toml`.
  public static final Pattern PYLOCK_NAME = Pattern.compile("pylock(?:\\.([^.]+))?\\.toml");

  private static final String PREFIX = "verified-";
  private static final String PRODUCTION_SUFFIX = ".prod.txt";

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the lock or requirements file that a verified file was generated from, judging by its
  /// name. Returns `file` itself if there is none.
  public static Path inputOf(Path file) {
    String name = String.valueOf(file.getFileName());
    return findInput(file, name)
        .or(() ->
            findInput(file, name.replace(PRODUCTION_SUFFIX, ".txt"))
                .filter(DependencyFileReader::isLock))
        .orElse(file);
  }

  /// Returns the file beside `file` whose verified file has this name.
  private static Optional<Path> findInput(Path file, String name) {
    if (!name.startsWith(PREFIX)) {
      return Optional.empty();
    }
    String input = name.substring(PREFIX.length());
    String stem = input.replaceFirst("\\.txt$", "");
    return Stream.of(input, stem + ".lock", stem + ".toml")
        .filter(candidate -> REQUIREMENTS.nameFor(candidate).equals(name))
        .map(file::resolveSibling)
        .filter(FileAccessTracker::exists)
        .findFirst();
  }

  /// Returns the path of a lock's verified file without dependency groups, such as
  /// `verified-uv.prod.txt`. Returns empty for a requirements file, which has no groups, and if
  /// that is the verified file of another input, such as `pylock.prod.toml`.
  public static Optional<Path> productionFileOf(Path input) {
    String name = productionNameFor(String.valueOf(input.getFileName()));
    return Optional.of(input.resolveSibling(name))
        .filter(file -> DependencyFileReader.isLock(input) && findInput(file, name).isEmpty());
  }

  /// Returns the name of the verified file without dependency groups for a lock's name.
  public static String productionNameFor(String lock) {
    return REQUIREMENTS.nameFor(lock).replaceFirst("\\.txt$", "") + PRODUCTION_SUFFIX;
  }

  /// Returns the path of the verified file, which is next to its lock or requirements file.
  public Path beside(Path input) {
    return input.resolveSibling(nameFor(String.valueOf(input.getFileName())));
  }

  /// Returns the verified file's name, such as `verified-uv.txt` for `uv.lock`.
  public String nameFor(String input) {
    if (this == REQUIREMENTS) {
      return PREFIX + input.replaceFirst("\\.(toml|lock)$", ".txt");
    }
    Matcher matcher = PYLOCK_NAME.matcher(input);
    return "pylock.verified"
        + (matcher.matches() && matcher.group(1) != null ? "-" + matcher.group(1) : "")
        + ".toml";
  }

  /// Renders a verified file that will be written to `target`.
  ///
  /// @throws AsamanException if an installer would parse the text differently than intended
  public String text(VerifiedFile file, Path target) {
    String text = this == REQUIREMENTS ? file.toText() : file.toPylock(target);
    if (!roundTrips(file, target, text)) {
      throw AsamanException.badFile(
          target,
          "the file cannot be written so that pip can read it",
          Hint.of("remove special characters such as '#' from your environment markers"));
    }
    return text;
  }

  /// Whether two texts mean the same to an installer, ignoring comments and formatting.
  public boolean means(String text, String expected) {
    try {
      return text.equals(expected)
          || switch (this) {
            case REQUIREMENTS ->
                HashPinnedRequirements.parse(text)
                    .filter(
                        pins -> HashPinnedRequirements.parse(expected).equals(Optional.of(pins)))
                    .isPresent();
            case PYLOCK ->
                TomlTableReader.parse("", text)
                    .flatten()
                    .equals(TomlTableReader.parse("", expected).flatten());
          };
    } catch (AsamanException _) {
      return false;
    }
  }

  /// Parses the package entries of a verified file.
  ///
  /// @throws AsamanException if the text is not valid in this format
  public List<PackageEntry> listed(Path file, String text) {
    return switch (this) {
      case REQUIREMENTS ->
          new RequirementsReader(Map.of(), Path.of(""))
              .parseLines(file, text).stream().map(PackageEntry::of).toList();
      case PYLOCK ->
          TomlTableReader.parse(file.toString(), text).tables("packages").stream()
              .map(PackageEntry::of)
              .toList();
    };
  }

  /// Replaces a generated file atomically.
  public static void write(Path target, String text) {
    if (FileAccessTracker.isDirectory(target)) {
      throw AsamanException.badFile(
          target,
          "cannot write the file, because a directory has its name",
          Hint.of("move the directory away, or choose another output file"));
    }
    try {
      AtomicFile.write(target, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    } catch (IOException e) {
      throw AsamanException.badFile(
          target,
          "the file cannot be written",
          e,
          Hint.of("check that its directory exists and is writable"));
    }
  }

  /// Whether the text parses back to the same entries. It may not if a marker contains ` #`.
  private boolean roundTrips(VerifiedFile file, Path target, String text) {
    return ExceptionTranslator.tryGet(() -> listed(target, text))
        .equals(Optional.of(PackageEntry.of(file)));
  }
}
