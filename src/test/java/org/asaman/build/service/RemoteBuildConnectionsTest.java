package org.asaman.build.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.TlsServerCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.cluster.RemoteBuildClient;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.testing.FakeServer;
import org.asaman.testing.SelfSignedCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteBuildConnectionsTest {
  @TempDir Path folder;

  private final List<ProgressEvent> events = new ArrayList<>();

  private static SharedBuildResources createResources(
      DiskCacheStore store, Map<String, String> environment) {
    return new SharedBuildResources("asaman", Path.of("uv"), store, environment);
  }

  private boolean canConnect(FakeServer server, Map<String, String> environment) throws Exception {
    RemoteConnectionOptions options =
        FakeServer.createConnectionOptions("grpcs://127.0.0.1:" + server.port());
    RemoteServerOptions.Server cacheServer =
        new RemoteServerOptions.Server(
            options, /* executes= */ false, /* jobs= */ 1, /* origin= */ "");
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        RemoteBuildConnections connections =
            RemoteBuildConnections.open(
                RemoteBuildClient::connect,
                List.of(cacheServer),
                CachePolicy.USE,
                createResources(store, environment),
                events::add)) {
      return connections.firstClient().isPresent();
    }
  }

  @Test
  void usesPipCaCertificatesByDefault() throws Exception {
    SelfSignedCertificate tls = SelfSignedCertificate.create(folder);
    try (FakeServer server =
        new FakeServer(
            TlsServerCredentials.create(
                tls.keyAndCertificateFile().toFile(), tls.keyAndCertificateFile().toFile()))) {
      String path = System.getenv("PATH");
      String certificate = tls.certificateFile().toString();

      assertThat(
              canConnect(
                  server, Map.of("SSL_CERT_FILE", certificate, "PIP_CONFIG_FILE", "/dev/null")))
          .isTrue();
      assertThat(canConnect(server, Map.of("PATH", path, "PIP_CERT", certificate))).isTrue();
      assertThat(canConnect(server, Map.of())).isFalse();
      assertThat(events)
          .last()
          .asString()
          .contains("failed to establish a trusted TLS connection", "--remote-ca");
    }
  }
}
