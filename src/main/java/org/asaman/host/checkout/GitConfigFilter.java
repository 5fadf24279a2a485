package org.asaman.host.checkout;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// Reduces a repository's git config to a few allowed keys, so that no credentials reach a build.
final class GitConfigFilter {
  /// Matches the config keys that a build may see. The syntax must work in both Java and `git
  /// config --get-regexp`.
  static final String ALLOWED_KEYS_REGEX =
      "^(core\\.(filemode|autocrlf|eol|symlinks|ignorecase|abbrev)|extensions\\.objectformat|remote\\.origin\\.url)$";

  private GitConfigFilter() {}

  /// Parses the simple `key = value` lines of a git config file. Includes are not followed.
  static Map<String, String> parse(String config) {
    Map<String, String> settings = new LinkedHashMap<>();
    String section = "";
    for (String line : config.lines().map(String::strip).toList()) {
      String[] keyAndValue = line.replace("\"", "").split("=", 2);
      if (line.startsWith("[")) {
        section = keyAndValue[0].substring(1).replaceFirst("].*", "").replace(' ', '.');
      } else if (keyAndValue.length == 2 && section.length() < 100) {
        settings.put(
            (section + "." + keyAndValue[0].strip()).toLowerCase(Locale.ROOT),
            keyAndValue[1].strip());
      }
    }
    return settings;
  }

  /// Returns the text of the sandbox's `.git/config`: only the allowed keys, with credentials
  /// removed from the origin URL.
  static String renderAllowed(Map<String, String> settings) {
    StringBuilder config = new StringBuilder("[core]\nrepositoryformatversion = 1\n");
    settings.forEach((key, value) -> {
      String[] keyParts = key.split("\\.", -1);
      if (key.matches(ALLOWED_KEYS_REGEX) && keyParts.length == 2 && value.matches("\\w+")) {
        config.append("[%s]\n%s = %s\n".formatted(keyParts[0], keyParts[1], value));
      }
    });
    String url = settings.getOrDefault("remote.origin.url", "").replaceFirst("^([^/]*//).*@", "$1");
    if (url.matches("[\\w@:/.~+-]+")) {
      config.append("[remote \"origin\"]\nurl = ").append(url).append('\n');
    }
    return config.toString();
  }
}
