package org.asaman.engine.source.sdist;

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
import org.asaman.formats.archive.CanonicalTarGzWriter;
import org.asaman.formats.archive.CanonicalTarGzWriter.Item;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.archive.TarMemberMetadata;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// An sdist in canonical form: its bytes depend on what the files hold, on which of them are
/// executable and on one time, and on nothing else.
///
/// @param changes what is different from the sdist it was made of, as sentences without a full
///   stop; empty if no byte is
public record CanonicalSdist(Path file, Digest digest, List<String> changes) {
  private static final String SUFFIX = ".tar.gz";

  /// Whether a file is an sdist by its name; PEP 625 knows no other form.
  public static boolean isNamed(Path file) {
    return file.toString().endsWith(SUFFIX);
  }

  /// Writes the canonical form into a folder of the caller's own, under the sdist's own name.
  public static CanonicalSdist write(Path sdist, Path folder, long epochSecond) {
    return write(sdist, folder, epochSecond, Map.of());
  }

  /// The same with more files beside PKG-INFO, by their names.
  public static CanonicalSdist write(
      Path sdist, Path folder, long epochSecond, Map<String, Path> added) {
    Path file = folder.resolve(String.valueOf(sdist.getFileName()));
    try {
      Path scratch = Files.createTempDirectory(folder, "members-");
      Members members = new Members(scratch);
      SourceArchiveReader.read(sdist, ArchiveLimits.DEFAULT, members);
      String top =
          members
              .top()
              .orElseThrow(() ->
                  AsamanException.badArchive(
                      sdist.toString(), "", "is not an sdist: it has no PKG-INFO"));
      added.forEach((name, content) -> members.add(top + name, new Item.File(content)));
      try (OutputStream out = Files.newOutputStream(file)) {
        CanonicalTarGzWriter.write(out, members.items(), scratch.resolve("tar"), epochSecond);
      }
      Digest digest = Digest.ofFile(file);
      boolean equal = Files.mismatch(sdist, file) < 0;
      return new CanonicalSdist(file, digest, equal ? List.of() : members.changes(epochSecond));
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "");
    }
  }

  /// Keeps the members of an sdist in a folder, each under a number, and what its headers say that
  /// a canonical one does not.
  private static final class Members implements ArchiveMemberSink {
    private final Path folder;
    private final SortedMap<String, Item> items = new TreeMap<>();
    private final SortedMap<String, TarMemberMetadata> facts = new TreeMap<>();
    private final List<String> order = new ArrayList<>();

    Members(Path folder) {
      this.folder = folder;
    }

    @Override
    public void directory(String path) {
      add(path, new Item.Folder());
    }

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      Path kept = folder.resolve("member-" + order.size());
      long _ = Files.copy(content, kept);
      add(path, new Item.File(kept, executable));
    }

    @Override
    public void symlink(String path, String target) {
      add(path, new Item.Symlink(target));
    }

    @Override
    public void hardLink(String path, String existing) {
      add(path, items.getOrDefault(existing, new Item.Folder()));
    }

    @Override
    public void tarMetadata(String path, TarMemberMetadata stated) {
      facts.put(path, stated);
    }

    private void add(String path, Item item) {
      items.put(path, item);
      order.add(path);
    }

    /// The folder of the file that makes an archive an sdist, with its slash.
    Optional<String> top() {
      return items.keySet().stream()
          .filter(path -> path.matches("[^/]+/PKG-INFO"))
          .map(path -> path.replaceFirst("PKG-INFO$", ""))
          .findFirst();
    }

    /// The members by name; folders only where nothing is in them.
    SortedMap<String, Item> items() {
      SortedMap<String, Item> kept = new TreeMap<>(items);
      kept.keySet()
          .removeIf(path ->
              items.get(path) instanceof Item.Folder
                  && !items.subMap(path + "/", path + "0").isEmpty()); // which follows the slash
      return kept;
    }

    /// What writing them canonically changes.
    List<String> changes(long epochSecond) {
      List<String> changes = new ArrayList<>();
      SortedMap<String, Item> kept = items();
      if (!order.equals(order.stream().sorted(Comparator.naturalOrder()).toList())) {
        changes.add("put the members in order, by name");
      }
      count(changes, "left out %d folder entries", items.size() - kept.size());
      String time = Long.toString(epochSecond);
      long times = facts.values().stream().filter(f -> !f.mtime().equals(time)).count();
      count(changes, "set the time of %d members", times);
      long owners = facts.values().stream().filter(Members::isOwned).count();
      count(changes, "left out the owner of %d members", owners);
      long modes =
          kept.entrySet().stream().filter(e -> hasOtherMode(e.getKey(), e.getValue())).count();
      count(changes, "set the mode of %d members", modes);
      return changes.isEmpty()
          ? List.of("encoded the archive again; nothing that can be read from it changed")
          : changes;
    }

    private static void count(List<String> changes, String sentence, long number) {
      if (number > 0) {
        changes.add(sentence.formatted(number));
      }
    }

    private static boolean isOwned(TarMemberMetadata stated) {
      return !(stated.uid().equals("0")
          && stated.gid().equals("0")
          && stated.userName().isEmpty()
          && stated.groupName().isEmpty());
    }

    private boolean hasOtherMode(String path, Item item) {
      return item instanceof Item.File(Path _, boolean executable)
          && facts.containsKey(path)
          && facts.get(path).mode() != (executable ? 0755 : 0644);
    }
  }
}
