package org.asaman.sync.verified;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.store.WholeFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.HashedPins;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.toml.Table;

/// What `asaman-generate` writes: `--format requirements|pylock`.
public enum OutputFormat {
  /// A requirements file as pip reads it.
  REQUIREMENTS,

  /// A `pylock.toml` (PEP 751), whose wheels are named by their paths.
  PYLOCK;

  /// What PEP 751 allows as the name of such a file.
  public static final Pattern PYLOCK_NAME = Pattern.compile("pylock(?:\\.([^.]+))?\\.toml");

  private static final String VERIFIED = "verified-";

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The input that a file was made of, as far as its name tells and the input is there; else the
  /// file itself.
  public static Path inputOf(Path file) {
    String name = String.valueOf(file.getFileName());
    if (!name.startsWith(VERIFIED)) {
      return file;
    }
    String input = name.substring(VERIFIED.length());
    String stem = input.replaceFirst("\\.txt$", "");
    return Stream.of(input, stem + ".lock", stem + ".toml")
        .filter(other -> REQUIREMENTS.nameFor(other).equals(name))
        .map(file::resolveSibling)
        .filter(Files::exists)
        .findFirst()
        .orElse(file);
  }

  /// Where the file of an input lies.
  public Path beside(Path input) {
    return input.resolveSibling(nameFor(String.valueOf(input.getFileName())));
  }

  /// The name of the file that is made of an input of this name.
  public String nameFor(String input) {
    if (this == REQUIREMENTS) {
      return VERIFIED + input.replaceFirst("\\.(toml|lock)$", ".txt");
    }
    Matcher named = PYLOCK_NAME.matcher(input);
    return "pylock.verified"
        + (named.matches() && named.group(1) != null ? "-" + named.group(1) : "")
        + ".toml";
  }

  /// The text of a file that will lie at `target`.
  ///
  /// @throws AsamanException if an installer would read something else from it
  public String text(VerifiedFile file, Path target) {
    String text = this == REQUIREMENTS ? file.toText() : file.toPylock(target);
    if (!readsBack(file, target, text)) {
      throw AsamanException.badFile(
          target,
          "cannot be written so that pip can read it",
          "remove special characters from the markers");
    }
    return text;
  }

  /// Whether two texts tell an installer the same.
  public boolean means(String text, String wanted) {
    try {
      return text.equals(wanted)
          || switch (this) {
            case REQUIREMENTS ->
                HashedPins.of(text)
                    .filter(pins -> HashedPins.of(wanted).equals(Optional.of(pins)))
                    .isPresent();
            case PYLOCK ->
                Table.parseLock("", text, "").leaves().equals(Table.parse("", wanted, "").leaves());
          };
    } catch (AsamanException _) {
      return false;
    }
  }

  /// What the text of a file lists.
  ///
  /// @throws AsamanException if it cannot be read as such
  public List<ListedProject> listed(Path file, String text) {
    return switch (this) {
      case REQUIREMENTS ->
          new RequirementsReader(Map.of(), Path.of(""), false)
              .lines(file, text).stream().map(ListedProject::of).toList();
      case PYLOCK ->
          Table.parseLock(file.toString(), text, "").tables("packages").stream()
              .map(ListedProject::of)
              .toList();
    };
  }

  /// Replaces a generated file atomically.
  public static void write(Path target, String text) {
    if (Files.isDirectory(target)) {
      throw AsamanException.badFile(target, "is a folder", "name a file with -o");
    }
    try {
      WholeFile.write(target, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    } catch (IOException _) {
      throw AsamanException.badFile(target, "cannot be written", "check that its folder is there");
    }
  }

  /// A marker can hold text that the format has no way to write, such as ` #`.
  private boolean readsBack(VerifiedFile file, Path target, String text) {
    try {
      return listed(target, text).equals(ListedProject.of(file));
    } catch (AsamanException _) {
      return false;
    }
  }
}
