package org.asaman.engine.execution.remote;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.function.IOSupplier;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// A blob to upload: its digest, and a way to open its content.
record UploadBlob(Digest digest, IOSupplier<InputStream> content) {

  static UploadBlob of(byte[] bytes) {
    return new UploadBlob(Digest.of(bytes), () -> new ByteArrayInputStream(bytes));
  }

  /// Returns a blob from the local cache, which verifies the digest each time the blob is opened.
  static UploadBlob of(Digest digest, CacheStore store) {
    return new UploadBlob(digest, () -> Files.newInputStream(store.verifiedPath(digest)));
  }

  static UploadBlob of(Digest digest, Path file) {
    return new UploadBlob(digest, () -> Files.newInputStream(file));
  }
}
