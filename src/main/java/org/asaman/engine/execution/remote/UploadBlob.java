package org.asaman.engine.execution.remote;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.function.IOSupplier;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// Content that a server may need, with where it is to be had here.
record UploadBlob(Digest digest, IOSupplier<InputStream> content) {

  static UploadBlob of(byte[] bytes) {
    return new UploadBlob(Digest.of(bytes), () -> new ByteArrayInputStream(bytes));
  }

  /// Content of the store, which is checked each time.
  static UploadBlob of(Digest digest, CacheStore store) {
    return new UploadBlob(digest, () -> Files.newInputStream(store.verifiedPath(digest)));
  }

  static UploadBlob of(Digest digest, Path file) {
    return new UploadBlob(digest, () -> Files.newInputStream(file));
  }
}
