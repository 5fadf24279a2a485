package org.asaman.host.sdist;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.TarMemberMetadata;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.UnpackedArchive;

/// Lists the files in an sdist archive. Paths are relative to the archive's top-level folder.
public record SdistFileListing(SortedMap<String, Member> files) {
  /// The content hash and tar header fields of one file.
  ///
  /// @param mode the permission bits; empty for a zip archive
  /// @param time the modification time in whole seconds; empty for a zip archive or an invalid
  ///   value
  public record Member(String sha256, Optional<Integer> mode, Optional<Long> time) {}

  /// Lists the files in an sdist. `content` is the sdist's digest in the cache.
  public static SdistFileListing read(String fileName, Digest content, DiskCacheStore store) {
    return store
        .facts()
        .get(
            SdistFileListing.class,
            List.of(ArchiveFileExtensions.genericSdistName(fileName), content),
            () ->
                new SdistFileListing(
                    SdistReader.visit(fileName, content, store, MemberCollector::new).files));
  }

  /// Returns the SHA-256 of each file.
  public Set<String> hashes() {
    return files.values().stream().map(Member::sha256).collect(Collectors.toSet());
  }

  /// Returns the files' modification times, in seconds since the Unix epoch.
  public Stream<Long> modificationTimes() {
    return files.values().stream().flatMap(file -> file.time().stream());
  }

  private static final class MemberCollector implements ArchiveMemberSink {
    private final SortedMap<String, Member> files = new TreeMap<>();
    private final SortedMap<String, TarMemberMetadata> headers = new TreeMap<>();
    private final UnpackedArchive archive;

    MemberCollector(UnpackedArchive archive) {
      this.archive = archive;
    }

    @Override
    public void file(String path, boolean executable, InputStream content) {
      Optional<TarMemberMetadata> header = Optional.ofNullable(headers.get(path));
      files.put(
          path.substring(path.indexOf('/') + 1),
          new Member(
              archive.fingerprint(path).sha256(),
              header.map(metadata -> (int) (metadata.mode() & 0777)),
              header.flatMap(TarMemberMetadata::modifiedTime).map(Instant::getEpochSecond)));
    }

    @Override
    public void tarMetadata(String path, TarMemberMetadata header) {
      headers.put(path, header);
    }

    @Override
    public void hardLink(String path, String target) {
      Member member = files.get(target.substring(target.indexOf('/') + 1));
      files.put(path.substring(path.indexOf('/') + 1), Objects.requireNonNull(member));
    }
  }
}
