package org.asaman.engine.index.http;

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
import javax.net.ssl.X509ExtendedTrustManager;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.AsamanException;

/// The authorities that servers are checked against: those that pip is configured to use, else
/// those that the environment names, else the system's, else those that pip brings along. Windows
/// gets most of its authorities only when it first needs them, so there pip's always count too.
///
/// The Java platform's own are never used: a run-time image has none.
public record CaCertificates(Optional<Path> cert, Optional<Path> bundled) {
  /// Where pip says nothing.
  public static final CaCertificates USUAL = new CaCertificates(Optional.empty(), Optional.empty());

  private static final List<String> VARIABLES =
      List.of("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE");

  /// Debian, Fedora, SUSE, newer Fedora, Alpine and macOS.
  private static final List<String> SYSTEM =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem");

  /// The file (or folder) that holds them, for programs that want one; empty if there is none.
  public Optional<Path> file(Map<String, String> environment) {
    return named(environment, FileSystems.getDefault()).or(() -> usual(FileSystems.getDefault()));
  }

  /// The same with those that the system keeps outside of files.
  ///
  /// @param scratch a folder for a file with all of them
  public Optional<Path> file(Map<String, String> environment, Path scratch) {
    if (OperatingSystem.current() == OperatingSystem.LINUX
        || named(environment, FileSystems.getDefault()).isPresent()) {
      return file(environment);
    }
    Certificate[] all = checker(environment, FileSystems.getDefault()).getAcceptedIssuers();
    return all.length == 0
        ? Optional.empty()
        : Optional.of(PemCertificates.write(List.of(all), scratch.resolve("authorities.pem")));
  }

  /// What checks servers; without any authority it refuses them all.
  X509ExtendedTrustManager checker(Map<String, String> environment, FileSystem files) {
    return checker(environment, files, SystemCertificates::all);
  }

  X509ExtendedTrustManager checker(
      Map<String, String> environment, FileSystem files, Supplier<List<Certificate>> ofSystem) {
    Optional<Path> named = named(environment, files);
    List<Certificate> all = new ArrayList<>(named.isPresent() ? List.of() : ofSystem.get());
    named.or(() -> usual(files)).map(PemCertificates::of).ifPresent(all::addAll);
    return PemCertificates.checker(all);
  }

  private Optional<Path> named(Map<String, String> environment, FileSystem files) {
    if (cert.isPresent()) {
      return cert;
    }
    for (String variable : VARIABLES) {
      String name = environment.getOrDefault(variable, "");
      if (!name.isEmpty()) {
        Path path = files.getPath(name);
        if (!Files.isReadable(path)) {
          throw AsamanException.badFile(
              name, "cannot be read", variable + " must name a file of certificates");
        }
        return Optional.of(path);
      }
    }
    return Optional.empty();
  }

  private Optional<Path> usual(FileSystem files) {
    // On Windows anyone may make such folders.
    return SYSTEM.stream()
        .filter(_ -> files.getSeparator().equals("/"))
        .map(files::getPath)
        .filter(Files::isReadable)
        .findFirst()
        .or(() -> bundled.filter(Files::isReadable));
  }
}
