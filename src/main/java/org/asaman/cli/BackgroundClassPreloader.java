package org.asaman.cli;

import java.util.UUID;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.toml.TomlTableReader;
import tools.jackson.databind.json.JsonMapper;

/// Shortens startup by loading the JSON, TOML and hashing libraries on a background thread while
/// the command line is parsed.
final class BackgroundClassPreloader implements AutoCloseable {
  private final Thread thread =
      Thread.ofPlatform()
          .daemon()
          .name("preload")
          .uncaughtExceptionHandler(
              (_, _) -> {}) // The main thread hits and reports any load error later.
          .unstarted(BackgroundClassPreloader::initializeLibraries);

  BackgroundClassPreloader(boolean enabled) {
    if (enabled) {
      thread.start();
    }
  }

  private static void initializeLibraries() {
    var _ = JsonMapper.shared().readTree("{\"a\": [1, \"b\", true]}");
    var _ = Digest.ofUtf8(UUID.randomUUID().toString());
    var _ = TomlTableReader.parse("", "");
  }

  /// Waits for the preload thread to finish.
  @Override
  public void close() {
    // Wait before the main thread uses the libraries. Two threads can deadlock if they initialize
    // the same classes in different orders.
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
