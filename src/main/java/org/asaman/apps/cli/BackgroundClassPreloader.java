package org.asaman.apps.cli;

import java.util.UUID;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.toml.TomlTableReader;
import tools.jackson.databind.json.JsonMapper;

/// Initialises the slow libraries on another processor while the command line is read.
final class BackgroundClassPreloader implements AutoCloseable {
  private final Thread thread =
      Thread.ofPlatform()
          .daemon()
          .name("preload")
          .uncaughtExceptionHandler(
              (_, _) -> {}) // the command meets the same failure, and reports it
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

  /// Waits for the end, because two threads that initialise a library from different sides can
  /// block each other.
  @Override
  public void close() {
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
