package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;

/// The user's tokens for code hosts. A server is written `https://host/` here.
final class GitHostTokens {
  static final String VARIABLE = "ASAMAN_GIT_TOKENS";

  private final Map<String, String> logins = new HashMap<>();

  GitHostTokens(Map<String, String> environment) {
    for (String pair : environment.getOrDefault(VARIABLE, "").split("\\s+", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      if (!pair.matches("[\\w-]+(\\.[\\w-]+)*(:\\d+)?=([^=].*)?")) {
        throw new SetupException(
            AsamanException.usage(
                VARIABLE + " has an entry that is not HOST=TOKEN",
                "write github.com=TOKEN, with spaces between the entries"));
      }
      String[] parts = pair.split("=", 2);
      // CI leaves a secret empty where a job may not read it.
      if (!parts[1].isEmpty()) {
        logins.put(
            "https://" + parts[0].toLowerCase(Locale.ROOT) + "/",
            parts[1].contains(":") ? parts[1] : "x-access-token:" + parts[1]);
      }
    }
  }

  boolean has(String server) {
    return logins.containsKey(server);
  }

  /// Has git send a server's token to that server. Other users cannot read a process's variables,
  /// unlike its arguments.
  void addTo(Map<String, String> variables, String server) {
    String login =
        Base64.getEncoder().encodeToString(logins.getOrDefault(server, "").getBytes(UTF_8));
    authorize(variables, server, "Basic " + login);
  }

  /// Has git send a server's token to the API of that server.
  void addForApi(Map<String, String> variables, String server, String api) {
    authorize(
        variables, api, "Bearer " + logins.getOrDefault(server, "").replaceFirst("^[^:]*:", ""));
  }

  private static void authorize(Map<String, String> variables, String address, String header) {
    set(variables, "http." + address + ".extraHeader", "Authorization: " + header);
    // These traces can list settings and variables.
    for (String trace : new String[] {"GIT_TRACE2", "GIT_TRACE2_EVENT", "GIT_TRACE2_PERF"}) {
      variables.put(trace, "0");
    }
  }

  private static void set(Map<String, String> variables, String name, String value) {
    String count = variables.getOrDefault("GIT_CONFIG_COUNT", "").strip();
    int next = count.matches("\\d{1,9}") ? Integer.parseInt(count) : 0;
    variables.put("GIT_CONFIG_KEY_" + next, name);
    variables.put("GIT_CONFIG_VALUE_" + next, value);
    variables.put("GIT_CONFIG_COUNT", Integer.toString(next + 1));
  }
}
