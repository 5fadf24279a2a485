package org.asaman.host.index.http;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.process.OperatingSystem;

/// Chooses the CA certificates for verifying HTTPS servers. The first available source wins: pip's
/// `cert` setting, a variable such as `SSL_CERT_FILE`, the operating system, or the bundle shipped
/// with pip. Java's trust store is never used, because asaman's Java runtime has none.
///
/// Windows downloads root certificates on demand, so its store may be incomplete. There, pip's
/// bundle is used in addition.
public record CaCertificates(Optional<Path> configuredBundle, Optional<Path> pipBundle) {
  /// Finds the certificates through variables such as `SSL_CERT_FILE`, or in the system's trust
  /// store. Ignores pip's configuration.
  public static final CaCertificates DEFAULT =
      new CaCertificates(Optional.empty(), Optional.empty());

  private static final List<String> BUNDLE_VARIABLES =
      List.of("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE");

  /// The CA bundle locations of Debian, Fedora, SUSE, newer Fedora, and Alpine or macOS, in that
  /// order.
  private static final List<String> SYSTEM_BUNDLE_PATHS =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem");

  /// Returns the CA bundle file or folder, if any, for passing to other programs.
  public Optional<Path> findBundle(Map<String, String> environment) {
    return findExplicitBundle(environment, FileSystems.getDefault())
        .or(() -> findDefaultBundle(FileSystems.getDefault()));
  }

  /// Returns a PEM file or folder with the trusted CA certificates, to pass to other programs.
  /// Prefers the one that the user has configured.
  ///
  /// Windows and macOS keep certificates in a system store. There, the fallback is to export all
  /// trusted certificates to a file in `tempFolder`.
  public Optional<Path> findOrExportBundle(Map<String, String> environment, Path tempFolder) {
    if (OperatingSystem.current() == OperatingSystem.LINUX
        || findExplicitBundle(environment, FileSystems.getDefault()).isPresent()) {
      return findBundle(environment);
    }
    List<Certificate> certificates = load(environment, FileSystems.getDefault());
    return certificates.isEmpty()
        ? Optional.empty()
        : Optional.of(PemCertificates.write(certificates, tempFolder.resolve("authorities.pem")));
  }

  /// Returns the chosen CA certificates. The list is empty if this machine has none.
  List<Certificate> load(Map<String, String> environment, FileSystem fileSystem) {
    return load(environment, fileSystem, SystemCertificates::load);
  }

  List<Certificate> load(
      Map<String, String> environment,
      FileSystem fileSystem,
      Supplier<List<Certificate>> systemCertificates) {
    Optional<Path> explicitBundle = findExplicitBundle(environment, fileSystem);
    List<Certificate> certificates =
        new ArrayList<>(explicitBundle.isPresent() ? List.of() : systemCertificates.get());
    explicitBundle
        .or(() -> findDefaultBundle(fileSystem))
        .map(PemCertificates::load)
        .ifPresent(certificates::addAll);
    return certificates.stream().distinct().toList();
  }

  private Optional<Path> findExplicitBundle(
      Map<String, String> environment, FileSystem fileSystem) {
    if (configuredBundle.isPresent()) {
      return configuredBundle;
    }
    for (String variable : BUNDLE_VARIABLES) {
      String value = environment.getOrDefault(variable, "");
      if (!value.isEmpty()) {
        Path path = fileSystem.getPath(value);
        if (!Files.isReadable(path)) {
          throw AsamanException.badFile(
              value,
              Message.of(
                      "failed to read the CA certificates",
                      Hint.of("set `" + variable + "` to a readable PEM file, or unset it"))
                  .withDetail(
                      Files.notExists(path) ? "the file does not exist" : "permission denied"));
        }
        return Optional.of(path);
      }
    }
    return Optional.empty();
  }

  private Optional<Path> findDefaultBundle(FileSystem fileSystem) {
    // On Windows, ignore paths such as `/etc/ssl/cert.pem`. Any user could create that file there,
    // and so add trusted certificates.
    return SYSTEM_BUNDLE_PATHS.stream()
        .filter(_ -> fileSystem.getSeparator().equals("/"))
        .map(fileSystem::getPath)
        .filter(Files::isReadable)
        .findFirst()
        .or(() -> pipBundle.filter(Files::isReadable));
  }
}
