package org.asaman.engine.execution.remote;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.function.IOSupplier;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;

/// Content that a server may need, with where it is to be had here.
record Blob(Digest digest, IOSupplier<InputStream> content) {

  static Blob of(byte[] bytes) {
    return new Blob(Digest.of(bytes), () -> new ByteArrayInputStream(bytes));
  }

  /// Content of the store, which is checked each time.
  static Blob of(Digest digest, Store store) {
    return new Blob(digest, () -> Files.newInputStream(store.path(digest)));
  }

  static Blob of(Digest digest, Path file) {
    return new Blob(digest, () -> Files.newInputStream(file));
  }
}
