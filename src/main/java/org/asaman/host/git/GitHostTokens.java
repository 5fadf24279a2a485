package org.asaman.host.git;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.host.index.http.HttpProxySelector;

/// The user's access tokens for git hosts, parsed from `ASAMAN_GIT_TOKENS`. All `server` parameters
/// have the form `https://host/`.
final class GitHostTokens {
  static final String ENVIRONMENT_VARIABLE = "ASAMAN_GIT_TOKENS";

  private final Map<String, String> credentialsByServer = new HashMap<>();

  GitHostTokens(Map<String, String> environment) {
    for (String entry : environment.getOrDefault(ENVIRONMENT_VARIABLE, "").split("\\s+", -1)) {
      if (entry.isEmpty()) {
        continue;
      }
      if (!entry.matches("[\\w-]+(\\.[\\w-]+)*(:\\d+)?=([^=].*)?")) {
        throw new MachineSetupException(
            AsamanException.usage(
                ENVIRONMENT_VARIABLE + " has an invalid entry, expected `HOST=TOKEN`",
                Hint.of("write entries such as `github.com=TOKEN`, separated by spaces")));
      }
      String[] hostAndToken = entry.split("=", 2);
      // Skip empty tokens: CI expands a secret to an empty string if the job may not read it.
      if (!hostAndToken[1].isEmpty()) {
        credentialsByServer.put(
            "https://" + hostAndToken[0].toLowerCase(Locale.ROOT) + "/",
            hostAndToken[1].contains(":") ? hostAndToken[1] : "x-access-token:" + hostAndToken[1]);
      }
    }
  }

  boolean hasToken(String server) {
    return credentialsByServer.containsKey(server);
  }

  /// Adds variables to `environment` that make git authenticate to `server` with the user's token.
  /// Command-line arguments are avoided, because other users can read them.
  void addBasicAuth(Map<String, String> environment, String server) {
    addAuthorizationHeader(
        environment,
        server,
        HttpProxySelector.basicAuthHeader(credentialsByServer.getOrDefault(server, "")));
  }

  /// Adds environment variables that make git send an `Authorization: Bearer` header to `apiUrl`.
  ///
  /// @param server the git host whose access token is sent
  void addBearerAuth(Map<String, String> environment, String server, String apiUrl) {
    addAuthorizationHeader(
        environment,
        apiUrl,
        "Bearer " + credentialsByServer.getOrDefault(server, "").replaceFirst("^[^:]*:", ""));
  }

  private static void addAuthorizationHeader(
      Map<String, String> environment, String url, String authorization) {
    addGitConfig(environment, "http." + url + ".extraHeader", "Authorization: " + authorization);
    // Disable Trace2, which could leak the token by logging config values and environment
    // variables.
    for (String traceVariable :
        new String[] {"GIT_TRACE2", "GIT_TRACE2_EVENT", "GIT_TRACE2_PERF"}) {
      environment.put(traceVariable, "0");
    }
  }

  static void addGitConfig(Map<String, String> environment, String key, String value) {
    String count = environment.getOrDefault("GIT_CONFIG_COUNT", "").strip();
    int nextIndex = count.matches("\\d{1,9}") ? Integer.parseInt(count) : 0;
    environment.put("GIT_CONFIG_KEY_" + nextIndex, key);
    environment.put("GIT_CONFIG_VALUE_" + nextIndex, value);
    environment.put("GIT_CONFIG_COUNT", Integer.toString(nextIndex + 1));
  }
}
