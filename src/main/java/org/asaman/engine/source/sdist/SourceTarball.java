package org.asaman.engine.source.sdist;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.SandboxTarWriter;
import org.asaman.formats.digest.Digest;

/// A source as one blob: a tar archive that asaman wrote of the checked members of an sdist.
///
/// @param files of these, only the few that asaman reads itself are single blobs too
public record SourceTarball(SourceTree files, Digest tar) {
  /// The top files that are single blobs too.
  public static final Set<String> READ_HERE =
      Set.of("PKG-INFO", "pyproject.toml", "setup.py", "pyproject.build.toml");

  /// The unpacked archive takes memory of the sandbox, so larger sources stay on disk.
  private static final int MOST_BYTES = 256 << 20;

  private static final int MOST_OF_ONE = 8 << 20;

  /// Ends the reading early.
  private static final class NeedsSingleFiles extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// Empty if the source needs single blobs: it is large, has hard links, or has files for Cargo.
  public static Optional<SourceTarball> read(String fileName, Digest sdist, CacheStore store) {
    List<SourceTree> files = new ArrayList<>();
    try {
      Digest tar =
          store.write(out -> {
            Packer packer = new Packer(new SandboxTarWriter(new BufferedOutputStream(out, 1 << 16)), store);
            files.add(SdistReader.read(fileName, fileName, sdist, store, packer));
            packer.finish(files.getFirst());
          });
      return Optional.of(new SourceTarball(files.getFirst(), tar));
    } catch (NeedsSingleFiles _) {
      return Optional.empty();
    }
  }

  private static final class Packer implements SdistReader.Keeper {
    private final SandboxTarWriter tar;
    private final CacheStore store;
    private final Set<String> written = new HashSet<>();
    private long bytes;

    Packer(SandboxTarWriter tar, CacheStore store) {
      this.tar = tar;
      this.store = store;
    }

    @Override
    public Digest keep(String path, boolean executable, InputStream in) throws IOException {
      byte[] content = in.readNBytes(MOST_OF_ONE + 1);
      bytes += content.length;
      if (content.length > MOST_OF_ONE || bytes > MOST_BYTES || path.endsWith("Cargo.toml")) {
        throw new NeedsSingleFiles();
      }
      try {
        tar.writeFile(path, executable, content);
      } catch (IOException e) {
        throw store.ioError(e); // not a fault of the sdist
      }
      written.add(path);
      return READ_HERE.contains(path) ? store.put(content) : Digest.of(content);
    }

    void finish(SourceTree files) throws IOException {
      for (var entry : files.entries().entrySet()) {
        String path = entry.getKey();
        switch (entry.getValue()) {
          case SourceTree.Entry.Folder() -> tar.writeFolder(path);
          case SourceTree.Entry.Link(String target) when !READ_HERE.contains(path) ->
              tar.writeSymlink(path, target);
          case SourceTree.Entry.File _ when written.contains(path) -> {}
          default -> throw new NeedsSingleFiles();
        }
      }
      tar.finish();
    }
  }
}
