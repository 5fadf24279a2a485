package org.asaman.host.index.auth;

import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.http.HttpProxySelector;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads the credentials saved by `uv auth login URL`. They apply to that URL and to all paths
/// below it.
public final class UvCredentialStore {
  private record Credential(URI service, String user, String authorization) {}

  private final List<Credential> credentials;

  public UvCredentialStore(Map<String, String> environment) {
    PackageManagerConfigReader configReader =
        new PackageManagerConfigReader(Path.of(""), environment, Map.of());
    Optional<Path> dataHome = configReader.xdgFolder("XDG_DATA_HOME", ".local/share");
    credentials =
        configReader
            .environmentVariable("UV_CREDENTIALS_DIR")
            .map(folder -> Stream.of(Path.of(folder)))
            .orElseGet(() ->
                dataHome.stream()
                    .flatMap(home ->
                        Stream.of("uv/data/credentials", "uv/credentials").map(home::resolve)))
            .flatMap(folder -> read(folder.resolve("credentials.toml")).stream())
            .toList();
  }

  private static List<Credential> read(Path file) {
    try {
      return PackageManagerConfigReader.readTomlIfExists(file).stream()
          .flatMap(document -> document.tables("credential").stream())
          .map(UvCredentialStore::parseCredential)
          .toList();
    } catch (AsamanException _) {
      // Discard the parser's error message, because it may quote a password.
      throw new MachineSetupException(
          AsamanException.badFile(
              file,
              Message.of(
                      "failed to read uv's stored credentials",
                      Hint.of("remove the file, and log in again with `uv auth login`"))
                  .withDetail("the file is unreadable, or is not in uv's TOML format")));
    }
  }

  private static Credential parseCredential(TomlTableReader entry) {
    String user = entry.optionalString("username").orElse("");
    return new Credential(
        entry.parseRequired(
            "service",
            text -> Urls.parseUrlOrPath(text.contains("://") ? text : "https://" + text)),
        user,
        entry
            .optionalString("token")
            .map("Bearer "::concat)
            .orElseGet(() ->
                HttpProxySelector.basicAuthHeader(
                    user + ":" + entry.optionalString("password").orElse(""))));
  }

  /// Returns the `Authorization` header for `url`. If several saved logins match, the one with the
  /// most specific URL wins.
  ///
  /// @param user the required user name, or an empty string to accept any
  public Optional<String> authorization(URI url, String user) {
    return credentials.stream()
        .filter(credential ->
            Urls.isBelow(url, credential.service())
                && (user.isEmpty() || user.equals(credential.user())))
        .max(Comparator.comparingInt(credential -> credential.service().getRawPath().length()))
        .map(Credential::authorization);
  }
}
