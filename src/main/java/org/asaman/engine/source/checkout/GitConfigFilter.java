package org.asaman.engine.source.checkout;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// The few settings of a repository that a build may see. None of them can hold a login.
final class GitConfigFilter {
  /// Their names, as a pattern for both git and Java.
  static final String NAMES =
      "^(core\\.(filemode|autocrlf|eol|symlinks|ignorecase|abbrev)|extensions\\.objectformat|remote\\.origin\\.url)$";

  private GitConfigFilter() {}

  /// Reads the plain `name = value` lines of a `config` file, and follows no include.
  static Map<String, String> parse(String config) {
    Map<String, String> settings = new LinkedHashMap<>();
    String section = "";
    for (String line : config.lines().map(String::strip).toList()) {
      String[] words = line.replace("\"", "").split("=", 2);
      if (line.startsWith("[")) {
        section = words[0].substring(1).replaceFirst("].*", "").replace(' ', '.');
      } else if (words.length == 2 && section.length() < 100) {
        settings.put((section + "." + words[0].strip()).toLowerCase(Locale.ROOT), words[1].strip());
      }
    }
    return settings;
  }

  /// The `config` file for the sandbox.
  static String filtered(Map<String, String> settings) {
    StringBuilder text = new StringBuilder("[core]\nrepositoryformatversion = 1\n");
    settings.forEach((name, value) -> {
      String[] words = name.split("\\.", -1);
      if (name.matches(NAMES) && words.length == 2 && value.matches("\\w+")) {
        text.append("[%s]\n%s = %s\n".formatted(words[0], words[1], value));
      }
    });
    String url = settings.getOrDefault("remote.origin.url", "").replaceFirst("^([^/]*//).*@", "$1");
    if (url.matches("[\\w@:/.~+-]+")) {
      text.append("[remote \"origin\"]\nurl = ").append(url).append('\n');
    }
    return text.toString();
  }
}
