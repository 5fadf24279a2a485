package org.asaman.host.sdist;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.CanonicalTarGzWriter;
import org.asaman.formats.archive.CanonicalTarGzWriter.Item;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.archive.TarMemberMetadata;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;

/// An sdist that was repacked to be reproducible. All its files get the same timestamp. Apart from
/// that, only their paths, contents and executable bits affect the archive.
///
/// @param changes what the repacking changed, such as "set the time of 3 members"; empty if the
///   result is identical to the original
public record CanonicalSdist(Path file, Digest digest, List<String> changes) {
  private static final String SUFFIX = ".tar.gz";

  /// Returns true if the file name ends in `.tar.gz`, the only sdist extension that PEP 625 allows.
  public static boolean hasSdistExtension(Path file) {
    return file.toString().endsWith(SUFFIX);
  }

  /// Repacks `sdist` reproducibly, and writes the result into `folder` under the same file name.
  /// This method needs exclusive use of `folder`, because it also writes temporary files there.
  public static CanonicalSdist write(Path sdist, Path folder, long epochSecond) {
    return write(sdist, folder, epochSecond, Map.of());
  }

  /// Writes a reproducible copy of `sdist` into `folder`.
  ///
  /// @param extraFiles files to add next to PKG-INFO, by file name
  public static CanonicalSdist write(
      Path sdist, Path folder, long epochSecond, Map<String, Path> extraFiles) {
    Path file = folder.resolve(String.valueOf(sdist.getFileName()));
    try {
      Path scratch = Files.createTempDirectory(folder, "members-");
      MemberCollector members = new MemberCollector(scratch);
      SourceArchiveReader.read(sdist, ArchiveLimits.DEFAULT, members);
      String topFolder =
          members
              .findTopFolder()
              .orElseThrow(() ->
                  AsamanException.badArchive(
                      sdist.toString(), "", "is not an sdist: it has no PKG-INFO"));
      extraFiles.forEach((name, content) -> members.add(topFolder + name, new Item.File(content)));
      try (OutputStream out = Files.newOutputStream(file)) {
        CanonicalTarGzWriter.write(
            out, members.canonicalItems(), scratch.resolve("tar"), epochSecond);
      }
      Digest digest = Digest.ofFile(file);
      boolean identical = Files.mismatch(sdist, file) < 0;
      return new CanonicalSdist(
          file, digest, identical ? List.of() : members.describeChanges(epochSecond));
    } catch (IOException e) {
      throw AsamanException.badFile(
          file,
          "failed to write the sdist",
          e,
          Hint.of("check that its directory exists and is writable"));
    }
  }

  /// Extracts an sdist into a temporary folder for repacking. Keeps the original tar headers, so
  /// that changes to timestamps, owners and modes can be reported.
  private static final class MemberCollector implements ArchiveMemberSink {
    private final Path folder;
    private final SortedMap<String, Item> items = new TreeMap<>();
    private final SortedMap<String, TarMemberMetadata> headers = new TreeMap<>();
    private final List<String> originalOrder = new ArrayList<>();

    MemberCollector(Path folder) {
      this.folder = folder;
    }

    @Override
    public void directory(String path) {
      add(path, new Item.Folder());
    }

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      Path scratchFile = folder.resolve("member-" + originalOrder.size());
      long _ = Files.copy(content, scratchFile);
      add(path, new Item.File(scratchFile, executable));
    }

    @Override
    public void symlink(String path, String target) {
      add(path, new Item.Symlink(target));
    }

    @Override
    public void hardLink(String path, String target) {
      add(path, items.getOrDefault(target, new Item.Folder()));
    }

    @Override
    public void tarMetadata(String path, TarMemberMetadata header) {
      headers.put(path, header);
    }

    private void add(String path, Item item) {
      items.put(path, item);
      originalOrder.add(path);
    }

    /// Returns the top-level folder that contains PKG-INFO, with a trailing slash.
    Optional<String> findTopFolder() {
      return items.keySet().stream()
          .filter(path -> path.matches("[^/]+/PKG-INFO"))
          .map(path -> path.replaceFirst("PKG-INFO$", ""))
          .findFirst();
    }

    /// Returns the archive members to write, by path. A folder gets its own entry only if it is
    /// empty.
    SortedMap<String, Item> canonicalItems() {
      SortedMap<String, Item> canonicalItems = new TreeMap<>(items);
      canonicalItems
          .keySet()
          .removeIf(path ->
              items.get(path) instanceof Item.Folder
                  // This range holds all paths inside the folder, because '0' follows '/' in ASCII.
                  && !items.subMap(path + "/", path + "0").isEmpty());
      return canonicalItems;
    }

    /// Describes how the repacked sdist differs from the original, for example in file order or
    /// timestamps.
    List<String> describeChanges(long epochSecond) {
      List<String> changes = new ArrayList<>();
      SortedMap<String, Item> canonicalItems = canonicalItems();
      if (!originalOrder.equals(
          originalOrder.stream().sorted(Comparator.naturalOrder()).toList())) {
        changes.add("sorted the members by name");
      }
      addIfNonZero(changes, "removed %d directory entries", items.size() - canonicalItems.size());
      String time = Long.toString(epochSecond);
      long changedTimes =
          headers.values().stream().filter(header -> !header.mtime().equals(time)).count();
      addIfNonZero(changes, "normalized the timestamp of %d members", changedTimes);
      long changedOwners = headers.values().stream().filter(MemberCollector::hasOwner).count();
      addIfNonZero(changes, "removed the owner of %d members", changedOwners);
      long changedModes =
          canonicalItems.entrySet().stream()
              .filter(entry -> hasNonCanonicalMode(entry.getKey(), entry.getValue()))
              .count();
      addIfNonZero(changes, "normalized the permissions of %d members", changedModes);
      return changes.isEmpty()
          ? List.of("encoded the archive again without changing its contents")
          : changes;
    }

    private static void addIfNonZero(List<String> changes, String format, long count) {
      if (count > 0) {
        changes.add(format.formatted(count));
      }
    }

    private static boolean hasOwner(TarMemberMetadata header) {
      return !(header.uid().equals("0")
          && header.gid().equals("0")
          && header.userName().isEmpty()
          && header.groupName().isEmpty());
    }

    private boolean hasNonCanonicalMode(String path, Item item) {
      return item instanceof Item.File(Path _, boolean executable)
          && headers.containsKey(path)
          && headers.get(path).mode() != (executable ? 0755 : 0644);
    }
  }
}
