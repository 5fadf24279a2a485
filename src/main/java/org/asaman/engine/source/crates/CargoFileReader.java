package org.asaman.engine.source.crates;

import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Reads a package's Cargo files, such as `Cargo.toml`, with size limits per file and in total. The
/// limits are low because parsing TOML takes far more memory and time than the file size suggests.
final class CargoFileReader {
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_TOTAL_BYTES = 16 << 20;

  private final DiskCacheStore store;
  private final String displayName;
  private long totalBytes;

  CargoFileReader(DiskCacheStore store, String displayName) {
    this.store = store;
    this.displayName = displayName;
  }

  String read(String path, Digest content) {
    totalBytes += content.size();
    if (content.size() > MAX_FILE_BYTES) {
      throw tooLarge(path, "is larger than " + (MAX_FILE_BYTES >> 20) + " MiB");
    }
    if (totalBytes > MAX_TOTAL_BYTES) {
      throw tooLarge(
          path,
          "is one too many: Cargo's files are larger than "
              + (MAX_TOTAL_BYTES >> 20)
              + " MiB together");
    }
    return store.readText(content);
  }

  private AsamanException tooLarge(String path, String message) {
    return AsamanException.badArchive(
        displayName, path, message + "; tell the maintainers of the package");
  }
}
