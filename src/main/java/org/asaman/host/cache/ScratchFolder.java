package org.asaman.host.cache;

import java.nio.file.Path;

/// A temporary folder inside the cache that is deleted on [#close].
public record ScratchFolder(DiskCacheStore store, Path path) implements AutoCloseable {
  public Path resolve(String name) {
    return path.resolve(name);
  }

  @Override
  public void close() {
    store.deleteTempFolder(path);
  }
}
