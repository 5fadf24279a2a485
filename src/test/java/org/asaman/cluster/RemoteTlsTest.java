package org.asaman.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.build.execution.remote.RemoteServerUrl;
import org.asaman.testing.FakeServer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests TLS connections to a remote server, using certificates generated with `openssl`.
final class RemoteTlsTest {
  private static Path certificateFolder;

  @TempDir Path workFolder;

  @BeforeAll
  static void generateCertificates(@TempDir Path tempFolder) throws Exception {
    certificateFolder = tempFolder;
    generateCa("ca");
    generateCa("other");
    generateCertificate("server", "DNS:localhost,IP:127.0.0.1");
    generateCertificate("elsewhere", "DNS:build.example");
    generateCertificate("client", "DNS:client");
  }

  private static void generateCa(String name) throws Exception {
    openssl(
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-days",
        "2",
        "-subj",
        "/CN=" + name,
        "-keyout",
        name + ".key",
        "-out",
        name + ".pem");
  }

  /// Generates a key and a certificate signed by the test CA in `ca.pem`.
  private static void generateCertificate(String name, String subjectAltNames) throws Exception {
    Files.writeString(
        certificateFolder.resolve(name + ".ext"), "subjectAltName=" + subjectAltNames + "\n");
    openssl(
        "req",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-subj",
        "/CN=" + name,
        "-keyout",
        name + ".key",
        "-out",
        name + ".csr");
    openssl(
        "x509",
        "-req",
        "-in",
        name + ".csr",
        "-CA",
        "ca.pem",
        "-CAkey",
        "ca.key",
        "-CAcreateserial",
        "-days",
        "2",
        "-extfile",
        name + ".ext",
        "-out",
        name + ".pem");
  }

  private static void openssl(String... arguments) throws Exception {
    List<String> command = new java.util.ArrayList<>(List.of("openssl"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .directory(certificateFolder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as(output).isZero();
  }

  private static ServerCredentials serverCredentials(String name, boolean mutual) throws Exception {
    TlsServerCredentials.Builder builder =
        TlsServerCredentials.newBuilder()
            .keyManager(
                certificateFolder.resolve(name + ".pem").toFile(),
                certificateFolder.resolve(name + ".key").toFile());
    if (mutual) {
      builder
          .trustManager(certificateFolder.resolve("ca.pem").toFile())
          .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE);
    }
    return builder.build();
  }

  private static RemoteConnectionOptions connectionOptions(
      FakeServer server, String scheme, Optional<String> caName, Optional<String> clientName) {
    return new RemoteConnectionOptions(
        RemoteServerUrl.parse(scheme + "://127.0.0.1:" + server.port()),
        new TreeMap<>(),
        caName.map(name -> certificateFolder.resolve(name + ".pem")),
        clientName.map(name -> certificateFolder.resolve(name + ".pem")),
        clientName.map(name -> certificateFolder.resolve(name + ".key")),
        new TreeMap<>());
  }

  private String connectionError(
      ServerCredentials credentials,
      String scheme,
      Optional<String> caName,
      Optional<String> clientName) {
    try (RemoteServerFixture fixture =
        new RemoteServerFixture(workFolder, new FakeServer(credentials))) {
      String message =
          fixture.expectServerError(() ->
              fixture
                  .connectForExecution(
                      connectionOptions(fixture.fakeServer, scheme, caName, clientName))
                  .close());
      assertThat(fixture.fakeServer.countCalls("GetCapabilities")).isZero();
      return message;
    }
  }

  @Test
  void connectsToServerSignedByTrustedCa() throws Exception {
    try (RemoteServerFixture fixture =
            new RemoteServerFixture(
                workFolder, new FakeServer(serverCredentials("server", /* mutual= */ false)));
        RemoteBuildClient client =
            fixture.connectForExecution(
                connectionOptions(
                    fixture.fakeServer, "grpcs", Optional.of("ca"), Optional.empty()))) {
      assertThat(client.name()).startsWith("grpcs://");
      assertThat(fixture.fakeServer.countCalls("GetCapabilities")).isEqualTo(1);
    }
  }

  @Test
  void connectsWithMutualTls() throws Exception {
    try (RemoteServerFixture fixture =
            new RemoteServerFixture(
                workFolder, new FakeServer(serverCredentials("server", /* mutual= */ true)));
        RemoteBuildClient client =
            fixture.connectForExecution(
                connectionOptions(
                    fixture.fakeServer, "grpcs", Optional.of("ca"), Optional.of("client")))) {
      assertThat(client.executesActions()).isTrue();
      assertThat(fixture.fakeServer.countCalls("GetCapabilities")).isEqualTo(1);
    }
  }

  @Test
  void rejectsServerSignedByUnknownCa() throws Exception {
    assertThat(
            connectionError(
                serverCredentials("server", /* mutual= */ false),
                "grpcs",
                Optional.of("other"),
                Optional.empty()))
        .contains(": failed to establish a trusted TLS connection: ")
        .contains("; pass the server's CA certificate with `--remote-ca`");
    assertThat(
            connectionError(
                serverCredentials("server", /* mutual= */ false),
                "grpcs",
                Optional.empty(),
                Optional.empty()))
        .contains(": failed to establish a trusted TLS connection: ");
  }

  @Test
  void rejectsCertificateForWrongHost() throws Exception {
    assertThat(
            connectionError(
                serverCredentials("elsewhere", /* mutual= */ false),
                "grpcs",
                Optional.of("ca"),
                Optional.empty()))
        .contains(": failed to establish a trusted TLS connection: ");
  }

  @Test
  void failsWithoutRequiredClientCertificate() throws Exception {
    assertThat(
            connectionError(
                serverCredentials("server", /* mutual= */ true),
                "grpcs",
                Optional.of("ca"),
                Optional.empty()))
        .containsAnyOf(
            ": failed to establish a trusted TLS connection", ": the server does not answer");
  }

  @Test
  void failsWhenOnlyOneSideUsesTls() throws Exception {
    assertThat(
            connectionError(
                serverCredentials("server", /* mutual= */ false),
                "grpc",
                Optional.empty(),
                Optional.empty()))
        .contains(": the server does not answer: ")
        .contains("check that the server is running")
        .endsWith("`grpcs://` uses TLS, and `grpc://` does not");
    assertThat(
            connectionError(
                InsecureServerCredentials.create(), "grpcs", Optional.of("ca"), Optional.empty()))
        .containsAnyOf(
            ": failed to establish a trusted TLS connection: ", ": the server does not answer: ");
  }

  @Test
  void reportsInvalidPemFile() throws Exception {
    Path invalidPem = Files.writeString(certificateFolder.resolve("none.pem"), "no certificate");
    assertThat(invalidPem).exists();
    assertThat(
            connectionError(
                serverCredentials("server", /* mutual= */ false),
                "grpcs",
                Optional.of("none"),
                Optional.empty()))
        .contains(": failed to load the TLS certificates: ")
        .endsWith("; pass PEM files to `--remote-ca`, `--remote-cert` and `--remote-key`");
  }
}
