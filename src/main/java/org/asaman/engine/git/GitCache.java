package org.asaman.engine.git;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Keeps partial copies of repositories in the store. Threads and processes may share them.
///
/// @param limit the time that one git command may take
/// @param mostBytes the size that one copy may have, and one export
public record GitCache(
    Store store, Map<String, String> environment, CodeHosts hosts, Duration limit, long mostBytes) {
  private static final String PART = "git";

  public GitCache(Store store, Map<String, String> environment, CodeHosts hosts) {
    this(store, environment, hosts, Duration.ofMinutes(10), 2L << 30);
  }

  /// Contacts nobody yet.
  public Clone open(Remote remote) {
    return open(remote, "history");
  }

  /// Submodules need no history. They are kept apart, so that no other copy becomes shallow.
  Clone openShallow(Remote remote) {
    return open(remote, "shallow");
  }

  private Clone open(Remote remote, String kind) {
    String name = Digest.ofUtf8(kind + " " + remote.fromUser() + " " + remote.identity()).hash();
    return new Clone(this, remote, store.folder(PART, name).orElseGet(() -> create(name)));
  }

  private Path create(String name) {
    Path made = store.temporaryFolder(PART);
    try {
      var _ =
          new Git(made, environment, limit, 1 << 20)
              .text("init", "--quiet", "--template=", "--object-format=sha1", "copy");
      return store.keepFolder(made.resolve("copy"), PART, name);
    } catch (IOException e) {
      throw AsamanException.badFile(store.root(), "cannot be written", e, "");
    } finally {
      store.discard(made);
    }
  }

  @Override
  public String toString() {
    return "repositories in " + store.root();
  }
}
