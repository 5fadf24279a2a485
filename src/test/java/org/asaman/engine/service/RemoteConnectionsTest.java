package org.asaman.engine.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.TlsServerCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.execution.remote.RemoteConnectionOptions;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.testing.FakeServer;
import org.asaman.testing.Tls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteConnectionsTest {
  @TempDir Path folder;

  private final List<ProgressEvent> events = new ArrayList<>();

  private static BuildContext host(CacheStore store, Map<String, String> environment) {
    return new BuildContext("asaman", Path.of("uv"), store, environment);
  }

  private boolean connects(FakeServer server, Map<String, String> environment) throws Exception {
    RemoteConnectionOptions access = FakeServer.access("grpcs://127.0.0.1:" + server.port());
    RemoteServerOptions.Server wanted =
        new RemoteServerOptions.Server(access, /* executes= */ false, /* jobs= */ 1, /* from= */ "");
    try (CacheStore store = CacheStore.open(folder.resolve("store"));
        RemoteConnections servers =
            RemoteConnections.open(List.of(wanted), CachePolicy.USE, host(store, environment), events::add)) {
      return servers.one().isPresent();
    }
  }

  @Test
  void aServerIsCheckedAgainstTheAuthoritiesOfIndexesIfNoneIsNamed() throws Exception {
    Tls tls = Tls.create(folder);
    try (FakeServer server =
        new FakeServer(
            TlsServerCredentials.create(tls.identity().toFile(), tls.identity().toFile()))) {
      String path = System.getenv("PATH");
      String certificate = tls.certificate().toString();

      assertThat(
              connects(
                  server, Map.of("SSL_CERT_FILE", certificate, "PIP_CONFIG_FILE", "/dev/null")))
          .isTrue();
      assertThat(connects(server, Map.of("PATH", path, "PIP_CERT", certificate))).isTrue();
      assertThat(connects(server, Map.of())).isFalse();
      assertThat(events).last().asString().contains("no trusted connection", "--remote-ca");
    }
  }
}
