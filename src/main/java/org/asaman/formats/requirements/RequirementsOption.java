package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The options that a line of a requirements file may have, and their spellings.
public enum RequirementsOption {
  INDEX_URL(Kind.VALUE, "-i --index-url --pypi-url"),
  EXTRA_INDEX_URL(Kind.VALUE, "--extra-index-url"),
  NO_INDEX(Kind.FLAG, "--no-index"),
  CONSTRAINT(Kind.VALUE, "-c --constraint"),
  REQUIREMENT(Kind.VALUE, "-r --requirement"),
  EDITABLE(Kind.VALUE, "-e --editable"),
  FIND_LINKS(Kind.VALUE, "-f --find-links"),
  NO_BINARY(Kind.VALUE, "--no-binary"),
  ONLY_BINARY(Kind.VALUE, "--only-binary"),
  PREFER_BINARY(Kind.FLAG, "--prefer-binary"),
  REQUIRE_HASHES(Kind.FLAG, "--require-hashes"),
  NO_REQUIRE_HASHES(Kind.FLAG, "--no-require-hashes"),
  PRE(Kind.FLAG, "--pre"),
  ALL_RELEASES(Kind.VALUE, "--all-releases"),
  ONLY_FINAL(Kind.VALUE, "--only-final"),
  TRUSTED_HOST(Kind.VALUE, "--trusted-host"),
  USE_FEATURE(Kind.VALUE, "--use-feature"),
  HASH(Kind.VALUE, "--hash"),
  CONFIG_SETTINGS(Kind.VALUE, "-C --config-settings"),
  GLOBAL_OPTION(Kind.VALUE, "--global-option");

  /// One option of a line; `value` is empty if it takes none.
  public record Use(RequirementsOption option, String value) {}

  /// Whether an option stands alone or takes a value.
  private enum Kind {
    FLAG,
    VALUE
  }

  private final boolean takesValue;
  private final String spellings;

  RequirementsOption(Kind kind, String spellings) {
    this.takesValue = kind == Kind.VALUE;
    this.spellings = spellings;
  }

  private List<String> spellings() {
    return List.of(spellings.split(" ", -1));
  }

  /// Whether the option belongs to the requirement on its line, not to the whole file.
  boolean isPerRequirement() {
    return this == HASH || this == CONFIG_SETTINGS || this == GLOBAL_OPTION;
  }

  /// The first long spelling.
  @Override
  public String toString() {
    return spellings().stream().filter(s -> s.startsWith("--")).findFirst().orElseThrow();
  }

  /// Reads words as Python's `optparse` does: values after `=`, after a space, or straight after a
  /// short option; long options may be cut short while they stay unique.
  ///
  /// Stricter than pip, which passes over words that belong to no option.
  static List<Use> parse(List<String> words) {
    List<Use> uses = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (!word.startsWith("-") || word.length() < 2 || word.equals("--")) {
        throw new IllegalArgumentException(
            "'" + word + "' after the options is not an option; remove it");
      }
      boolean isLong = word.startsWith("--");
      int end = isLong ? word.indexOf('=') : 2;
      boolean joined = end >= 0 && end < word.length();
      RequirementsOption option = of(joined ? word.substring(0, end) : word);
      String value = "";
      if (joined) {
        value = word.substring(isLong ? end + 1 : end);
      } else if (option.takesValue) {
        if (++i == words.size()) {
          throw new IllegalArgumentException("'" + option + "' needs a value");
        }
        value = words.get(i);
      }
      if (joined && !option.takesValue) {
        throw new IllegalArgumentException("'" + option + "' takes no value");
      }
      uses.add(new Use(option, value));
    }
    return uses;
  }

  private static RequirementsOption of(String word) {
    if (word.equals("--hash")) {
      return HASH; // most words of a large file
    }
    List<String> fitting =
        Arrays.stream(values())
            .flatMap(option -> option.spellings().stream())
            .filter(spelling -> spelling.startsWith(word))
            .toList();
    if (fitting.size() > 1 && !fitting.contains(word)) {
      throw new IllegalArgumentException("'" + word + "' could be " + String.join(" or ", fitting));
    }
    String spelling = fitting.size() == 1 ? fitting.getFirst() : word;
    return Arrays.stream(values())
        .filter(option -> option.spellings().contains(spelling))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + word + "' is not an option that a requirements file may have"));
  }
}
