package org.asaman.engine.source.crates;

import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Reads the manifests, locks and configurations of one source, and refuses too much of them:
/// reading TOML takes far more memory and time than the size of the text suggests.
final class CargoFileReader {
  private static final int MOST_OF_ONE = 1 << 20;
  private static final int MOST_OF_ALL = 16 << 20;

  private final CacheStore store;
  private final String shown;
  private long sum;

  CargoFileReader(CacheStore store, String shown) {
    this.store = store;
    this.shown = shown;
  }

  String read(String path, Digest content) {
    sum += content.size();
    if (content.size() > MOST_OF_ONE) {
      throw refuse(path, "is larger than " + (MOST_OF_ONE >> 20) + " MiB");
    }
    if (sum > MOST_OF_ALL) {
      throw refuse(
          path,
          "is one too many: Cargo's files are larger than "
              + (MOST_OF_ALL >> 20)
              + " MiB together");
    }
    return store.readText(content);
  }

  private AsamanException refuse(String path, String what) {
    return AsamanException.badArchive(shown, path, what + "; tell the maintainers of the package");
  }
}
