package org.asaman.engine.index.auth;

import org.asaman.engine.index.http.HttpProxy;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.toml.TomlTableReader;

/// The logins that `uv auth login` has stored. Each is for the addresses below its service.
public final class UvCredentialStore {
  private record Login(URI service, String user, String authorization) {}

  private final List<Login> logins;

  public UvCredentialStore(Map<String, String> environment) {
    ManagerSettingsReader settings = new ManagerSettingsReader(Path.of(""), environment, Map.of());
    Optional<Path> data =
        settings
            .variable(OperatingSystem.isWindows() ? "APPDATA" : "XDG_DATA_HOME")
            .map(Path::of)
            .or(() -> settings.variable("HOME").map(home -> Path.of(home, ".local/share")));
    logins =
        settings
            .variable("UV_CREDENTIALS_DIR")
            .map(folder -> Stream.of(Path.of(folder)))
            .orElseGet(() ->
                data.stream()
                    .flatMap(home ->
                        Stream.of("uv/data/credentials", "uv/credentials").map(home::resolve)))
            .flatMap(folder -> read(folder.resolve("credentials.toml")).stream())
            .toList();
  }

  private static List<Login> read(Path file) {
    try {
      return ManagerSettingsReader.file(file).stream()
          .flatMap(all -> all.tables("credential").stream())
          .map(UvCredentialStore::login)
          .toList();
    } catch (AsamanException _) {
      // The parser's message may quote a password.
      throw new SetupException(
          AsamanException.badFile(
              file, "cannot be read as uv's logins", "remove it, and run uv auth login again"));
    }
  }

  private static Login login(TomlTableReader entry) {
    String user = entry.textIfAny("username").orElse("");
    return new Login(
        entry.parsed(
            "service", text -> Urls.location(text.contains("://") ? text : "https://" + text)),
        user,
        entry
            .textIfAny("token")
            .map("Bearer "::concat)
            .orElseGet(() -> HttpProxy.basic(user + ":" + entry.textIfAny("password").orElse(""))));
  }

  /// That of the nearest service.
  ///
  /// @param user empty for any
  public Optional<String> authorization(URI url, String user) {
    return logins.stream()
        .filter(login ->
            Urls.isBelow(url, login.service()) && (user.isEmpty() || user.equals(login.user())))
        .max(Comparator.comparingInt(login -> login.service().getRawPath().length()))
        .map(Login::authorization);
  }
}
