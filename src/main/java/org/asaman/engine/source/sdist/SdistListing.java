package org.asaman.engine.source.sdist;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.TarMemberMetadata;
import org.asaman.formats.digest.Digest;

/// The files of an sdist as its archive has them, by path below the top folder.
///
/// @param files what each holds, with the permission bits and the time that a tar states
/// @param links the paths of symbolic links
public record SdistListing(SortedMap<String, Member> files, Set<String> links) {
  /// One file.
  ///
  /// @param mode permission bits; none of a zip archive
  /// @param time in seconds, the fraction dropped; none of a zip archive, or where it is no number
  public record Member(String sha256, Optional<Integer> mode, Optional<Long> time) {}

  /// Reads an archive of the store.
  public static SdistListing read(String fileName, Digest content, CacheStore store) {
    Members members = new Members();
    SdistReader.give(members, fileName, fileName, content, store);
    return new SdistListing(members.files, members.links);
  }

  /// The timestamps of the files, in seconds since 1970.
  public Stream<Long> times() {
    return files.values().stream().flatMap(file -> file.time().stream());
  }

  private static final class Members implements ArchiveMemberSink {
    private final SortedMap<String, Member> files = new TreeMap<>();
    private final SortedMap<String, TarMemberMetadata> facts = new TreeMap<>();
    private final Set<String> links = new TreeSet<>();

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      Optional<TarMemberMetadata> stated = Optional.ofNullable(facts.get(path));
      files.put(
          path.substring(path.indexOf('/') + 1),
          new Member(
              Digest.copy(content, OutputStream.nullOutputStream()).hash(),
              stated.map(f -> (int) (f.mode() & 0777)),
              stated.flatMap(f -> seconds(f.mtime()))));
    }

    private static Optional<Long> seconds(String time) {
      String whole = time.replaceFirst("\\..*", "");
      return whole.matches("\\d{1,11}") ? Optional.of(Long.parseLong(whole)) : Optional.empty();
    }

    @Override
    public void symlink(String path, String target) {
      links.add(path.substring(path.indexOf('/') + 1));
    }

    @Override
    public void tarMetadata(String path, TarMemberMetadata stated) {
      facts.put(path, stated);
    }

    @Override
    public void hardLink(String path, String existing) {
      Member member = files.get(existing.substring(existing.indexOf('/') + 1));
      files.put(path.substring(path.indexOf('/') + 1), Objects.requireNonNull(member));
    }
  }
}
