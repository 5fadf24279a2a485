package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The pip options that a requirements file may contain, with their aliases.
public enum PipOption {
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

  /// An option and its value, as given on a line. `value` is empty for a flag.
  public record Occurrence(PipOption option, String value) {}

  private enum Kind {
    FLAG,
    VALUE
  }

  private final boolean takesValue;
  private final String aliases;

  PipOption(Kind kind, String aliases) {
    this.takesValue = kind == Kind.VALUE;
    this.aliases = aliases;
  }

  private List<String> aliases() {
    return List.of(aliases.split(" ", -1));
  }

  /// Returns true if the option applies to the requirement on its line rather than to the whole
  /// file.
  boolean isPerRequirement() {
    return this == HASH || this == CONFIG_SETTINGS || this == GLOBAL_OPTION;
  }

  /// Returns the option's primary long name, such as `--index-url`.
  @Override
  public String toString() {
    return aliases().stream().filter(alias -> alias.startsWith("--")).findFirst().orElseThrow();
  }

  /// Parses arguments as Python's `optparse` does: `--name=value`, `--name value` or `-nvalue`. A
  /// long option may be abbreviated to a unique prefix.
  ///
  /// Rejects positional arguments, which pip silently ignores.
  static List<Occurrence> parse(List<String> arguments) {
    List<Occurrence> options = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (!argument.startsWith("-") || argument.length() < 2 || argument.equals("--")) {
        throw new IllegalArgumentException(
            "unexpected argument '" + argument + "' after the options");
      }
      boolean isLong = argument.startsWith("--");
      int nameEnd = isLong ? argument.indexOf('=') : 2;
      boolean hasInlineValue = nameEnd >= 0 && nameEnd < argument.length();
      PipOption option = findByPrefix(hasInlineValue ? argument.substring(0, nameEnd) : argument);
      String value = "";
      if (hasInlineValue) {
        value = argument.substring(isLong ? nameEnd + 1 : nameEnd);
      } else if (option.takesValue) {
        if (++i == arguments.size()) {
          throw new IllegalArgumentException("`" + option + "` needs a value");
        }
        value = arguments.get(i);
      }
      if (hasInlineValue && !option.takesValue) {
        throw new IllegalArgumentException("`" + option + "` takes no value");
      }
      options.add(new Occurrence(option, value));
    }
    return options;
  }

  private static PipOption findByPrefix(String argument) {
    if (argument.equals("--hash")) {
      return HASH; // Fast path for the most common option.
    }
    List<String> candidates =
        Arrays.stream(values())
            .flatMap(option -> option.aliases().stream())
            .filter(alias -> alias.startsWith(argument))
            .toList();
    if (candidates.size() > 1 && !candidates.contains(argument)) {
      throw new IllegalArgumentException(
          "the ambiguous option '" + argument + "' could be " + String.join(" or ", candidates));
    }
    String fullName = candidates.size() == 1 ? candidates.getFirst() : argument;
    return Arrays.stream(values())
        .filter(option -> option.aliases().contains(fullName))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + argument + "' is not a supported option in a requirements file"));
  }
}
