package org.asaman.host.index.auth;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.index.http.Urls;
import org.asaman.host.process.OperatingSystem;

/// The per-host credentials in the user's netrc file. As in pip, an unreadable file is ignored.
public final class Netrc {
  private static final String DEFAULT_ENTRY_KEY = "";
  private static final Set<String> FIELDS = Set.of("login", "user", "account", "password");
  private static final Pattern TOKEN_PATTERN =
      Pattern.compile("\"([^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*)\"?|((?:[^\\s\\\\]++|\\\\.?)+)");

  /// Maps each lower-case host name to `user:password`.
  private final Map<String, String> credentialsByHost;

  private Netrc(Map<String, String> credentialsByHost) {
    this.credentialsByHost = credentialsByHost;
  }

  /// Loads the file at `$NETRC`, or else `.netrc` or `_netrc` in the home folder.
  public static Netrc load(Map<String, String> environment) {
    String explicitPath = environment.getOrDefault("NETRC", "");
    String home = OperatingSystem.current().home(environment).map(Path::toString).orElse("");
    Stream<Path> paths =
        !explicitPath.isEmpty()
            ? Stream.of(Path.of(explicitPath))
            : home.isEmpty()
                ? Stream.empty()
                : Stream.of(Path.of(home, ".netrc"), Path.of(home, "_netrc"));
    return paths
        .filter(Files::isRegularFile)
        .findFirst()
        .flatMap(file -> ExceptionTranslator.tryRead(() -> Files.readString(file)))
        .map(text -> new Netrc(parseEntries(tokenize(text))))
        .orElse(new Netrc(Map.of()));
  }

  /// Returns the host's `user:password`, falling back to netrc's `default` entry. Call this only
  /// for hosts that the user configured, so that the default password is not leaked to other
  /// servers.
  Optional<String> credentialsOrDefault(String host) {
    return credentialsForHost(host)
        .or(() -> Optional.ofNullable(credentialsByHost.get(DEFAULT_ENTRY_KEY)));
  }

  /// Returns the `user:password` of the host's own `machine` entry, ignoring the `default` entry.
  Optional<String> credentialsForHost(String host) {
    return Optional.ofNullable(credentialsByHost.get(host.toLowerCase(Locale.ROOT)));
  }

  /// Adds netrc credentials to a user-configured URL, unless it already has credentials.
  public URI addCredentials(URI url) {
    return Urls.isValidHttpUrl(url) && url.getRawUserInfo() == null
        ? credentialsOrDefault(url.getHost())
            .map(credentials -> Urls.withUserInfo(url, credentials))
            .orElse(url)
        : url;
  }

  private static List<String> tokenize(String text) {
    List<String> tokens = new ArrayList<>();
    boolean inMacro = false;
    for (String line : text.lines().filter(line -> !line.strip().startsWith("#")).toList()) {
      if (inMacro) {
        inMacro = !line.isBlank(); // A macro definition ends at a blank line.
        continue;
      }
      for (String token : tokenizeLine(line)) {
        if (token.equals("macdef")) {
          inMacro = true;
          break;
        }
        tokens.add(token);
      }
    }
    return tokens;
  }

  /// Splits a line into tokens, handling double quotes and backslash escapes.
  private static List<String> tokenizeLine(String line) {
    return TOKEN_PATTERN
        .matcher(line)
        .results()
        .map(match -> match.group(1) != null ? match.group(1) : match.group(2))
        .map(token -> token.replaceAll("\\\\(.)", "$1"))
        .toList();
  }

  private static Map<String, String> parseEntries(List<String> tokens) {
    Map<String, String> credentialsByHost = new HashMap<>();
    Deque<String> remainingTokens = new ArrayDeque<>(tokens);
    while (!remainingTokens.isEmpty()) {
      String keyword = remainingTokens.pop();
      if (keyword.equals("default") || (keyword.equals("machine") && !remainingTokens.isEmpty())) {
        String host =
            keyword.equals("default")
                ? DEFAULT_ENTRY_KEY
                : remainingTokens.pop().toLowerCase(Locale.ROOT);
        Map<String, String> fields = new HashMap<>();
        while (remainingTokens.size() > 1 && FIELDS.contains(remainingTokens.getFirst())) {
          fields.put(remainingTokens.pop(), remainingTokens.pop());
        }
        String user = fields.getOrDefault("login", fields.getOrDefault("user", ""));
        credentialsByHost.putIfAbsent(host, user + ":" + fields.getOrDefault("password", ""));
      }
    }
    return credentialsByHost;
  }
}
