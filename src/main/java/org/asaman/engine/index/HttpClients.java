package org.asaman.engine.index;

import java.net.http.HttpClient;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/// The HTTP clients of this process. At its exit, the JVM waits 0.3 s for any that is still open.
public final class HttpClients {
  private static final Set<HttpClient> OPEN = Collections.newSetFromMap(new WeakHashMap<>());

  private HttpClients() {}

  static synchronized HttpClient build(HttpClient.Builder builder) {
    HttpClient client = builder.build();
    OPEN.add(client);
    return client;
  }

  /// Call it only when the process is about to exit.
  public static synchronized void closeAll() {
    for (HttpClient client : OPEN) {
      client.shutdownNow();
    }
  }
}
