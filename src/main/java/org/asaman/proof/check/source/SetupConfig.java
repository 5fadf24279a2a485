package org.asaman.proof.check.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.Version;

/// Reads `setup.cfg` as Python's configparser does. setuptools rewrites the file in each source
/// distribution.
final class SetupConfig {
  /// Python strips or splits at some of these, and Java does not.
  private static final Pattern AMBIGUOUS =
      Pattern.compile("[\\p{Cc}\\p{Z}&&[^ \t\n]]|coding[:=](?! ?utf-8\\s)");

  private SetupConfig() {}

  /// Whether both have the same options, apart from the version tags that setuptools adds.
  static boolean isRewritten(byte[] content, byte[] original, Version version) {
    Optional<Map<String, String>> found = options(new String(content, UTF_8));
    Optional<Map<String, String>> expected = options(new String(original, UTF_8));
    if (found.isEmpty()
        || expected.isEmpty()
        || !comments(original).containsAll(comments(content))) {
      return false;
    }
    for (String key :
        List.of("egg_info.tag_build", "egg_info.tag_date", "egg_info.tag_svn_revision")) {
      String value = found.get().getOrDefault(key, "");
      if (value.equals("0") || version.toString().endsWith(value)) {
        found.get().remove(key);
        expected.get().remove(key);
      }
    }
    return found.equals(expected);
  }

  /// The values by `section.option`; empty if the file is malformed.
  static Optional<Map<String, String>> options(String file) {
    String text = file.replace("\r\n", "\n");
    if (AMBIGUOUS.matcher(text).find()) {
      return Optional.empty();
    }
    Map<String, List<String>> options = new TreeMap<>();
    List<String> value = new ArrayList<>();
    String section = "";
    int depth = Integer.MAX_VALUE;
    for (String raw : text.lines().filter(line -> !line.matches("\\s*([#;].*)?")).toList()) {
      String line = raw.strip();
      int indent = raw.length() - raw.stripLeading().length();
      String[] parts = line.split("[=:]", 2);
      if (indent > depth) {
        value.add(line);
      } else if (line.startsWith("[") && line.contains("]")) {
        section = line.substring(1, line.lastIndexOf(']'));
        depth = Integer.MAX_VALUE;
      } else if (parts.length < 2 || section.isEmpty()) {
        return Optional.empty();
      } else {
        value = new ArrayList<>(List.of(parts[1].strip()));
        depth = indent;
        if (options.put(
                section + "." + parts[0].strip().toLowerCase(Locale.ROOT).replace(".", "\\."),
                value)
            != null) {
          return Optional.empty();
        }
      }
    }
    Map<String, String> joined = new TreeMap<>();
    options.forEach((key, lines) -> joined.put(key, String.join("\n", lines)));
    return Optional.of(joined);
  }

  /// Other checks search the file's text, so it may gain no comment.
  private static Set<String> comments(byte[] file) {
    return new String(file, UTF_8)
        .lines()
        .filter(line -> line.stripLeading().startsWith("#") || line.stripLeading().startsWith(";"))
        .collect(Collectors.toSet());
  }
}
