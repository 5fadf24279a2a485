package org.asaman.engine.index.auth;

import org.asaman.engine.index.http.Urls;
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
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.ExceptionTranslator;

/// The user's netrc file: a login per machine. A file that cannot be read counts as none, as with
/// pip.
public final class Netrc {
  private static final String DEFAULT = "";
  private static final Set<String> FIELDS = Set.of("login", "user", "account", "password");
  private static final Pattern WORD =
      Pattern.compile("\"([^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*)\"?|((?:[^\\s\\\\]++|\\\\.?)+)");

  /// `user:password` by host name in lower case.
  private final Map<String, String> logins;

  private Netrc(Map<String, String> logins) {
    this.logins = logins;
  }

  /// The file that NETRC names, else `.netrc` or `_netrc` in HOME.
  public static Netrc of(Map<String, String> environment) {
    String named = environment.getOrDefault("NETRC", "");
    String home = OperatingSystem.current().home(environment).map(Path::toString).orElse("");
    Stream<Path> paths =
        !named.isEmpty()
            ? Stream.of(Path.of(named))
            : home.isEmpty()
                ? Stream.empty()
                : Stream.of(Path.of(home, ".netrc"), Path.of(home, "_netrc"));
    return paths
        .filter(Files::isRegularFile)
        .findFirst()
        .flatMap(Netrc::read)
        .map(text -> new Netrc(logins(tokens(text))))
        .orElse(new Netrc(Map.of()));
  }

  /// The login for a host that the user named: its own, or the file's default one.
  Optional<String> login(String host) {
    return machine(host).or(() -> Optional.ofNullable(logins.get(DEFAULT)));
  }

  /// The login that the file has for a host alone.
  Optional<String> machine(String host) {
    return Optional.ofNullable(logins.get(host.toLowerCase(Locale.ROOT)));
  }

  /// An address that the user named, with its host's login if it has none of its own.
  public URI into(URI url) {
    return Urls.isWeb(url) && url.getRawUserInfo() == null
        ? login(url.getHost()).map(login -> Urls.withUserInfo(url, login)).orElse(url)
        : url;
  }

  private static Optional<String> read(Path file) {
    return ExceptionTranslator.orEmpty(() -> Files.readString(file));
  }

  private static List<String> tokens(String text) {
    List<String> tokens = new ArrayList<>();
    boolean inMacro = false;
    for (String line : text.lines().filter(line -> !line.strip().startsWith("#")).toList()) {
      if (inMacro) {
        inMacro = !line.isBlank(); // a macro ends with an empty line
        continue;
      }
      for (String token : words(line)) {
        if (token.equals("macdef")) {
          inMacro = true;
          break;
        }
        tokens.add(token);
      }
    }
    return tokens;
  }

  /// The words of a line; a word may be quoted, and a backslash escapes.
  private static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> word.group(1) != null ? word.group(1) : word.group(2))
        .map(word -> word.replaceAll("\\\\(.)", "$1"))
        .toList();
  }

  private static Map<String, String> logins(List<String> tokens) {
    Map<String, String> logins = new HashMap<>();
    Deque<String> rest = new ArrayDeque<>(tokens);
    while (!rest.isEmpty()) {
      String kind = rest.pop();
      if (kind.equals("default") || (kind.equals("machine") && !rest.isEmpty())) {
        String host = kind.equals("default") ? DEFAULT : rest.pop().toLowerCase(Locale.ROOT);
        Map<String, String> fields = new HashMap<>();
        while (rest.size() > 1 && FIELDS.contains(rest.getFirst())) {
          fields.put(rest.pop(), rest.pop());
        }
        String user = fields.getOrDefault("login", fields.getOrDefault("user", ""));
        logins.putIfAbsent(host, user + ":" + fields.getOrDefault("password", ""));
      }
    }
    return logins;
  }
}
