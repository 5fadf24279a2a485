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

/// An sdist that was validated and repacked as a plain tar archive. The cache then needs one entry
/// for the whole source, instead of one per file.
///
/// @param files the paths and digests of all files. Only metadata files such as PKG-INFO can be
///   read from the cache by their digest.
public record RepackedSdistTarball(SourceTree files, Digest tar) {
  /// The files that are also cached outside the tar archive, because asaman needs to parse them.
  public static final Set<String> METADATA_FILES =
      Set.of("PKG-INFO", "pyproject.toml", "setup.py", "pyproject.build.toml");

  /// Larger sdists are not repacked, because the sandbox would have to extract them into memory.
  private static final int MAX_TOTAL_BYTES = 256 << 20;

  private static final int MAX_FILE_BYTES = 8 << 20;

  /// Aborts repacking when the sdist turns out to be unsuitable, for example too large.
  private static final class CannotRepackException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// Repacks a cached sdist as a plain tar archive.
  ///
  /// Returns empty if the sdist is too large, or contains a hard link, a `Cargo.toml` or a
  /// symlinked metadata file. The caller must then cache each file separately.
  public static Optional<RepackedSdistTarball> repack(
      String fileName, Digest sdist, CacheStore store) {
    List<SourceTree> treeHolder = new ArrayList<>();
    try {
      Digest tar =
          store.write(out -> {
            Packer packer =
                new Packer(new SandboxTarWriter(new BufferedOutputStream(out, 1 << 16)), store);
            treeHolder.add(SdistReader.read(fileName, fileName, sdist, store, packer));
            packer.finish(treeHolder.getFirst());
          });
      return Optional.of(new RepackedSdistTarball(treeHolder.getFirst(), tar));
    } catch (CannotRepackException _) {
      return Optional.empty();
    }
  }

  private static final class Packer implements SdistReader.ContentWriter {
    private final SandboxTarWriter tar;
    private final CacheStore store;
    private final Set<String> writtenPaths = new HashSet<>();
    private long totalBytes;

    Packer(SandboxTarWriter tar, CacheStore store) {
      this.tar = tar;
      this.store = store;
    }

    @Override
    public Digest write(String path, boolean executable, InputStream in) throws IOException {
      byte[] content = in.readNBytes(MAX_FILE_BYTES + 1);
      totalBytes += content.length;
      if (content.length > MAX_FILE_BYTES
          || totalBytes > MAX_TOTAL_BYTES
          || path.endsWith("Cargo.toml")) {
        throw new CannotRepackException();
      }
      try {
        tar.writeFile(path, executable, content);
      } catch (IOException e) {
        // Report a cache write error, rather than an unreadable sdist.
        throw store.ioError(e);
      }
      writtenPaths.add(path);
      return METADATA_FILES.contains(path) ? store.put(content) : Digest.of(content);
    }

    void finish(SourceTree files) throws IOException {
      for (var entry : files.entries().entrySet()) {
        String path = entry.getKey();
        switch (entry.getValue()) {
          case SourceTree.Entry.Folder() -> tar.writeFolder(path);
          case SourceTree.Entry.Symlink(String target) when !METADATA_FILES.contains(path) ->
              tar.writeSymlink(path, target);
          case SourceTree.Entry.File _ when writtenPaths.contains(path) -> {}
          default -> throw new CannotRepackException();
        }
      }
      tar.finish();
    }
  }
}
