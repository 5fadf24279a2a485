package org.asaman.host.index.registry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.v3.zstd.ZstdInputStream;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.LoopbackServer;
import org.asaman.host.index.http.HttpProxySelector;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CondaChannelClientTest {
  private static final String ENCODED_URL_KEY = "\u0081\u00afshards_base_url";

  @ParameterizedTest
  @ValueSource(strings = {"http://%s/elsewhere/", "http://%s/elsewhere", "/elsewhere/"})
  void localProxyServesRepodataOfPasswordProtectedMirror(String urlTemplate, @TempDir Path cache)
      throws IOException {
    try (FakeIndex mirror =
            new FakeIndex().requireAuthorization(HttpProxySelector.basicAuthHeader("user:secret"));
        DiskCacheStore store = DiskCacheStore.open(cache)) {
      String shardsUrl = urlTemplate.replace("%s", mirror.authority());
      ByteArrayOutputStream index = new ByteArrayOutputStream();
      try (OutputStream out = new ZstdOutputStream(index)) {
        out.write(
            (ENCODED_URL_KEY + "\u00d9" + (char) shardsUrl.length() + shardsUrl + "rest")
                .getBytes(ISO_8859_1));
      }
      mirror.add("any", CondaShardedRepodata.FILE_NAME, index.toByteArray());
      mirror.addPage("/elsewhere/abc.msgpack.zst", "text/plain", "a shard");
      CondaChannelClient channel =
          new CondaChannelClient(
              "http://user:secret@" + mirror.authority(),
              /* isMirror= */ true,
              IndexConfiguration.of(),
              Map.of(),
              store,
              _ -> {});

      try (LoopbackServer proxy = channel.startProxy()) {
        URI baseUrl = proxy.indexUrl().url().resolve("files/");
        try (InputStream proxiedIndex =
                new ZstdInputStream(
                    baseUrl.resolve(CondaShardedRepodata.FILE_NAME).toURL().openStream());
            InputStream shard =
                baseUrl.resolve("relayed-shards/abc.msgpack.zst").toURL().openStream()) {
          assertThat(new String(proxiedIndex.readAllBytes(), ISO_8859_1))
              .isEqualTo(ENCODED_URL_KEY + "\u00afrelayed-shards/rest");
          assertThat(shard).hasContent("a shard");
        }
      }
    }
  }
}
