package org.asaman.host.sdist;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.archive.SandboxTarWriter;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// An sdist that was validated and repacked as an uncompressed tar archive. Caching one archive is
/// cheaper than caching every source file separately.
///
/// @param files the paths and digests of the files in the archive. Only metadata files, such as
///   PKG-INFO, also have their own cache entries
public record UncompressedSdistTarball(SourceTree files, SourceFileTimes times, Digest tar) {
  /// The files of an sdist that asaman parses. Each gets its own cache entry, so that it can be
  /// read without unpacking the tarball.
  public static final Set<String> METADATA_FILES =
      Set.of("PKG-INFO", "pyproject.toml", "setup.py", "pyproject.build.toml");

  /// The maximum total size of the files in the tarball. The limit is needed because the sandbox
  /// extracts the tarball into memory.
  private static final int MAX_TOTAL_BYTES = 256 << 20;

  private static final int MAX_FILE_BYTES = 8 << 20;

  /// Aborts repacking when the sdist turns out to be unsuitable, for example too large.
  private static final class CannotRepackException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// Repacks a cached sdist as an uncompressed tar archive.
  ///
  /// Returns empty if the sdist must be unpacked into separate files instead. That applies to:
  /// - very large sdists
  /// - sdists with Rust code, whose Cargo files asaman needs to read
  /// - sdists with a hard link, or with a symlink in place of a metadata file such as PKG-INFO
  public static Optional<UncompressedSdistTarball> repack(
      String fileName, Digest sdist, DiskCacheStore store) {
    List<SdistReader.Contents> contentsHolder = new ArrayList<>();
    try {
      Digest tar =
          store.write(out -> {
            Packer packer =
                new Packer(new SandboxTarWriter(new BufferedOutputStream(out, 1 << 16)), store);
            contentsHolder.add(SdistReader.readWithTimes(fileName, sdist, store, packer));
            packer.finish(contentsHolder.getFirst().tree());
          });
      SdistReader.Contents contents = contentsHolder.getFirst();
      return Optional.of(new UncompressedSdistTarball(contents.tree(), contents.times(), tar));
    } catch (CannotRepackException _) {
      return Optional.empty();
    }
  }

  private static final class Packer implements SdistReader.ContentWriter {
    private final SandboxTarWriter tar;
    private final DiskCacheStore store;
    private final Set<String> writtenPaths = new HashSet<>();
    private long totalBytes;

    Packer(SandboxTarWriter tar, DiskCacheStore store) {
      this.tar = tar;
      this.store = store;
    }

    @Override
    public void write(String path, boolean executable, InputStream in, Digest digest)
        throws IOException {
      totalBytes += digest.size();
      if (digest.size() > MAX_FILE_BYTES
          || totalBytes > MAX_TOTAL_BYTES
          || path.endsWith("Cargo.toml")) {
        throw new CannotRepackException();
      }
      byte[] content = in.readNBytes((int) digest.size());
      try {
        tar.writeFile(path, executable, content);
      } catch (IOException e) {
        // Report a cache write error, rather than an unreadable sdist.
        throw store.ioError(e);
      }
      writtenPaths.add(path);
      if (METADATA_FILES.contains(path)) {
        store.put(new ByteArrayInputStream(content), digest);
      }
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
