package org.asaman.build.source.crates;

import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.DiskCacheStore;

/// Reads a package's Cargo files, such as `Cargo.toml`, with size limits per file and in total. The
/// limits are low because parsing TOML takes far more memory and time than the file size suggests.
final class CargoFileReader {
  static final int MAX_FILE_BYTES = 1 << 20;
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
      String reason = "is larger than " + (MAX_FILE_BYTES >> 20) + " MiB";
      throw tooLarge(path, "its Rust build file " + path + " " + reason, reason);
    }
    if (totalBytes > MAX_TOTAL_BYTES) {
      String reason = "are larger than " + (MAX_TOTAL_BYTES >> 20) + " MiB together";
      throw tooLarge(
          path,
          "its Rust build files, such as " + path + ", " + reason,
          "is one too many: Cargo's files " + reason);
    }
    return store.readText(content);
  }

  private AsamanException tooLarge(String path, String cause, String reportText) {
    Message explanation =
        Message.of(
                "cannot use " + displayName,
                Hint.of("report this to the package's maintainers, and use another version"))
            .withCause(cause);
    return AsamanException.badArchive(
        displayName, path, reportText + "; tell the maintainers of the package", explanation);
  }
}
