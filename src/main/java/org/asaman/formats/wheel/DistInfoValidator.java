package org.asaman.formats.wheel;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// Checks what the texts in a wheel's `.dist-info` say.
///
/// Each method throws an [IllegalArgumentException] if the text cannot be read at all.
///
/// @param name of the wheel's file, with which they must agree
record DistInfoValidator(WheelName name, WheelErrorCollector faults) {
  /// What Python's `str.splitlines` splits at.
  private static final Pattern LINE_END = Pattern.compile("\\R|[\\x1c-\\x1e]");

  /// Some readers take all of them off, some only the outermost.
  private static final Pattern BRACKETS = Pattern.compile("^\\[+|(?<!\\])\\]+$");

  private static final Set<String> SCRIPT_SECTIONS = Set.of("console_scripts", "gui_scripts");
  private static final Pattern UNSAFE = Pattern.compile("[/\\\\:\\p{Cc}]");

  void checkMetadata(String path, byte[] content) {
    MetadataHeaders block = MetadataHeaders.parse(content);
    String format = block.requiredValue("Metadata-Version");
    // Every release of majors 1 and 2 is read: a new minor only adds fields.
    if (!format.matches("[12]\\.[0-9]{1,9}")) {
      throw new IllegalArgumentException("Metadata-Version '" + format + "' is none that is known");
    }
    // Which of two an installer would take, nobody knows.
    Optional<String> _ = block.optionalValue("Requires-Python");
    ProjectName project = ProjectName.of(block.requiredValue("Name"));
    Version version = Version.parse(block.requiredValue("Version"));
    agree(path, "name", project, name.name());
    agree(path, "version", version, name.version());
  }

  /// Gives whether WHEEL says that all of the wheel is `purelib`.
  boolean checkWheel(String path, byte[] content) {
    MetadataHeaders block = MetadataHeaders.parse(content);
    String format = block.requiredValue("Wheel-Version");
    // A new minor version may be installed by older tools, a new major one must not.
    if (!format.matches("1\\.[0-9]{1,9}")) {
      throw new IllegalArgumentException(
          "Wheel-Version '" + format + "' is not 1.0 or one that is compatible with it");
    }
    String pure = block.requiredValue("Root-Is-Purelib");
    if (!pure.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          "Root-Is-Purelib is '" + pure + "', neither true nor false");
    }
    SortedSet<WheelTag> tags = tags(block.values("Tag"));
    Optional<BuildTag> build = block.optionalValue("Build").map(BuildTag::parse);
    agree(path, "tags", tags, name.tags());
    agree(path, "build number", words(build), words(name.build()));
    return Boolean.parseBoolean(pure);
  }

  /// The format wants one line for each tag; some backends write the compressed set instead.
  private static SortedSet<WheelTag> tags(List<String> lines) {
    if (lines.isEmpty()) {
      throw new IllegalArgumentException("the field Tag is missing");
    }
    SortedSet<WheelTag> tags = new TreeSet<>();
    int all = 0;
    for (String line : lines) {
      SortedSet<WheelTag> more = WheelTag.parseSet(line);
      all += more.size();
      if (all > WheelTag.MOST_TAGS) {
        throw new IllegalArgumentException("it has more than " + WheelTag.MOST_TAGS + " tags");
      }
      tags.addAll(more);
    }
    return tags;
  }

  private static String words(Optional<BuildTag> build) {
    return build.map(BuildTag::toString).orElse("none");
  }

  private void agree(String path, String what, Object said, Object fileName) {
    faults.addIf(
        !said.equals(fileName),
        path,
        "gives as " + what + " " + said + ", but the file name says " + fileName);
  }

  /// Looks at the scripts that installing the wheel creates.
  ///
  /// Readers differ on indented lines and on semicolons, so each line that is no section and does
  /// not start with `#` counts as an entry: whatever any of them could make a script of is looked
  /// at.
  void checkEntryPoints(String path, byte[] content) {
    boolean scripts = false;
    for (String raw : LINE_END.split(new String(content, StandardCharsets.UTF_8))) {
      String line = raw.strip();
      int equals = line.indexOf('=');
      if (line.startsWith("[")) {
        if (!line.endsWith("]")) {
          throw new IllegalArgumentException("'" + line + "' is not a section");
        }
        scripts = SCRIPT_SECTIONS.contains(BRACKETS.matcher(line).replaceAll("").strip());
      } else if (scripts && equals >= 0 && !line.startsWith("#")) {
        String script = line.substring(0, equals).strip();
        faults.addIf(!isFileName(script), path, "names a script '" + script + "': not a file name");
      }
    }
  }

  /// Whether it would stay a plain file in the folder of scripts.
  private static boolean isFileName(String script) {
    return !Set.of("", ".", "..").contains(script)
        && script.length() <= 255
        && !UNSAFE.matcher(script).find();
  }
}
