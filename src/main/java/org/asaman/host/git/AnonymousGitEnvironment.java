package org.asaman.host.git;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Creates the environment in which git reads a repository that only a package names. Git keeps the
/// user's proxies, certificate authorities and mirrors there, but has none of the user's logins.
///
/// Overriding single settings would not do: git has no switch for `.netrc`, and a setting for one
/// URL beats a general one. So git gets another home directory, and a filtered copy of its config.
final class AnonymousGitEnvironment {
  /// Matches the variables that lead git to the user's config, netrc file or client certificate.
  private static final Pattern USER_VARIABLE_PATTERN =
      Pattern.compile("(?i)GIT_CONFIG.*|XDG_CONFIG_HOME|HOME|NETRC|GIT_SSL_(CERT|KEY).*");

  private static final Pattern CONNECTION_KEY_PATTERN =
      Pattern.compile("(http|protocol|fetch|transfer|safe)\\..*|core\\.gitproxy");

  private static final Pattern LOGIN_KEY_PATTERN =
      Pattern.compile(
          "http\\.(.*\\.)?(extraheader|cookiefile|savecookies|emptyauth|delegation"
              + "|ssl(cert|key|autoclientcert)\\w*)");

  /// Matches the key of a URL rewrite that leads neither to SSH nor to a remote helper, both of
  /// which log in by themselves.
  private static final Pattern REWRITE_KEY_PATTERN =
      Pattern.compile("url\\.((?:(?:https?|git|file)://|(?:[A-Za-z]:)?[/\\\\]).*)\\.insteadof");

  private AnonymousGitEnvironment() {}

  /// Returns the environment of `git` without the user's logins.
  ///
  /// @param git a runner in a cached clone. Its directory has no checked-out files, so it serves as
  ///   the home directory
  static Map<String, String> create(GitRunner git) {
    Map<String, String> environment = new HashMap<>(git.environment());
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    // This variable would make `git config` list other settings than `git fetch` uses.
    environment.remove("GIT_CONFIG");
    List<String> entries =
        git.withConfig(List.of(), Map.copyOf(environment)).runForEntries("config", "--list", "-z");
    environment.keySet().removeIf(USER_VARIABLE_PATTERN.asMatchPredicate());
    environment.put("HOME", git.folder().toAbsolutePath().toString());
    environment.put("GIT_CONFIG_NOSYSTEM", "1");
    // By default, git answers a server's challenge with the user's Kerberos or Windows login.
    GitHostTokens.addGitConfig(environment, "http.emptyAuth", "false");
    for (String entry : entries) {
      String[] keyAndValue = entry.split("\n", 2);
      String value = keyAndValue.length == 1 ? "true" : keyAndValue[1];
      String expandedValue = value.startsWith("~/") ? home + value.substring(1) : value;
      withoutLogin(keyAndValue[0])
          .ifPresent(key -> GitHostTokens.addGitConfig(environment, key, expandedValue));
    }
    return environment;
  }

  /// Returns the key under which a setting is copied, or empty if it is left out.
  private static Optional<String> withoutLogin(String key) {
    Matcher rewrite = REWRITE_KEY_PATTERN.matcher(key);
    if (rewrite.matches()) {
      return Optional.of("url." + GitRemote.withoutCredentials(rewrite.group(1)) + ".insteadof");
    }
    return Optional.of(key)
        .filter(CONNECTION_KEY_PATTERN.asMatchPredicate())
        .filter(LOGIN_KEY_PATTERN.asMatchPredicate().negate());
  }
}
