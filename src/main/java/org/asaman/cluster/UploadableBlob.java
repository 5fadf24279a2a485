package org.asaman.cluster;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.function.IOSupplier;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// A blob to upload: its digest, and a way to open its content.
record UploadableBlob(Digest digest, IOSupplier<InputStream> content) {

  static UploadableBlob of(byte[] bytes) {
    return new UploadableBlob(Digest.of(bytes), () -> new ByteArrayInputStream(bytes));
  }

  /// Returns a blob backed by the local cache. The content is checked against the digest each time
  /// it is opened.
  static UploadableBlob of(Digest digest, DiskCacheStore store) {
    return new UploadableBlob(digest, () -> Files.newInputStream(store.verifiedPath(digest)));
  }

  static UploadableBlob of(Digest digest, Path file) {
    return new UploadableBlob(digest, () -> Files.newInputStream(file));
  }
}
