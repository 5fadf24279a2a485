package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.AtomicFile;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.host.cache.CacheUsageTracker.Facts;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.FolderListing;

/// Measures a store, removes what was not used for longest, and what is damaged. Others may work
/// with the store meanwhile: what they use stays.
public final class CacheCleaner {
  /// In bytes, until another limit is set.
  private static final long USUAL_LIMIT = 20_000_000_000L;

  private static final long BLOCK = 4096;

  /// So many things are moved before others may go on.
  private static final int AT_ONCE = 500;

  /// So often a run looks whether the store has outgrown its limit.
  private static final Duration BETWEEN = Duration.ofDays(1);

  /// For this long, the daily check neither counts nor removes a copy of [CacheStore#saveCopy].
  private static final Duration SAVED_COPY_LIFETIME = Duration.ofDays(30);

  /// The parts, and how deep in them the things lie that can go alone. What uv keeps is small, and
  /// its own.
  private static final Map<String, Integer> PARTS = new LinkedHashMap<>();

  static {
    PARTS.put("cas", 2);
    PARTS.put("ac", 2);
    PARTS.put("logs", 1);
    PARTS.put("trees", 1);
    PARTS.put("roots", 1);
    PARTS.put("git", 1);
    PARTS.put(CacheStore.SAVED, 1);
  }

  private final Path root;
  private final Path limitFile;
  private final RunTempDirectory workspace;
  private final CacheUsageTracker usage;
  private final boolean idle;

  /// @param idle whether the run of this workspace does not use the store now
  CacheCleaner(Path root, RunTempDirectory workspace, CacheUsageTracker usage, boolean idle) {
    this.root = root;
    this.limitFile = root.resolve("limit");
    this.workspace = workspace;
    this.usage = usage;
    this.idle = idle;
  }

  /// How many files, or folders that go as a whole, and how much they take.
  public record Size(long count, long bytes) {
    static final Size NONE = new Size(0, 0);

    Size plus(Size other) {
      return new Size(count + other.count, bytes + other.bytes);
    }
  }

  /// What a repair found: damaged files, and folders that are left as they are, since running
  /// commands use them.
  public record Repaired(int damaged, int inUse) {}

  /// A file or folder that can go alone.
  private record Thing(Path path, long bytes, Instant used) {}

  /// The size of each part, by the name of its folder.
  public Map<String, Size> sizes() throws IOException {
    Map<String, Size> sizes = new LinkedHashMap<>();
    for (String part : PARTS.keySet()) {
      sizes.put(part, sum(things(part)));
    }
    return sizes;
  }

  private static Size sum(List<Thing> things) {
    return things.stream().map(thing -> new Size(1, thing.bytes())).reduce(Size.NONE, Size::plus);
  }

  /// How many bytes the store may take.
  public long limit() throws IOException {
    try {
      return Long.parseLong(Files.readString(limitFile).strip());
    } catch (NoSuchFileException | NumberFormatException _) {
      return USUAL_LIMIT;
    }
  }

  public void limit(long bytes) throws IOException {
    AtomicFile.write(limitFile, out -> out.write((bytes + "\n").getBytes(US_ASCII)));
  }

  /// Keeps the limit, if nobody has looked at it for a day.
  void keepLimit() throws IOException {
    if (!Files.exists(limitFile)) {
      limit(USUAL_LIMIT);
      return;
    }
    Instant now = Instant.now();
    Instant looked = Files.getLastModifiedTime(limitFile).toInstant();
    if (looked.isBefore(now.minus(BETWEEN)) || looked.isAfter(now)) {
      Files.setLastModifiedTime(limitFile, FileTime.from(now)); // the others need not look today
      var _ = prune(Duration.between(Instant.EPOCH, now), limit(), now.minus(SAVED_COPY_LIFETIME));
    }
  }

  /// Removes what was not used for so long, and then what was used longest ago until no more than
  /// `most` bytes are left.
  public Size prune(Duration unused, long most) throws IOException {
    return prune(unused, most, Instant.MAX);
  }

  /// @param savedCutoff the copies that were saved after this time stay
  private Size prune(Duration unused, long most, Instant savedCutoff) throws IOException {
    Instant old = Instant.now().minus(unused);
    List<Thing> things = oldestFirst(savedCutoff);
    long before = sum(things).bytes();
    long count = 0;
    // A removed hard link leaves its share to the others, so the store is measured again.
    while (true) {
      long taken = sum(things).bytes();
      List<Thing> removed =
          remove(things, (thing, freed) -> thing.used().isBefore(old) || taken - freed > most);
      if (removed.isEmpty()) {
        return new Size(count, Math.max(0, before - taken));
      }
      count += removed.size();
      things = oldestFirst(savedCutoff);
    }
  }

  private List<Thing> oldestFirst(Instant savedCutoff) throws IOException {
    List<Thing> all = new ArrayList<>();
    for (String part : PARTS.keySet()) {
      all.addAll(things(part));
    }
    Path saved = root.resolve(CacheStore.SAVED);
    all.removeIf(thing -> thing.path().startsWith(saved) && thing.used().isAfter(savedCutoff));
    all.sort(Comparator.comparing(Thing::used));
    return all;
  }

  /// Whether something is to go, after so many bytes of others went.
  private interface Choice {
    boolean goes(Thing thing, long freed);
  }

  /// Removes one after the other until the first that is to stay. What is in use stays as well.
  ///
  /// Things are moved aside, a few at a time, and deleted when nobody has to wait for that.
  private List<Thing> remove(List<Thing> things, Choice choice) throws IOException {
    List<Thing> removed = new ArrayList<>();
    Path aside = workspace.newFolder("removed");
    Iterator<Thing> rest = things.iterator();
    long[] freed = new long[1];
    try {
      while (rest.hasNext()) {
        usage.alone(() -> {
          Instant inUse = inUse();
          for (int i = 0; i < AT_ONCE && rest.hasNext(); i++) {
            Thing thing = rest.next();
            if (!choice.goes(thing, freed[0])) {
              rest.forEachRemaining(_ -> {});
            } else if (moved(thing.path(), inUse, aside)) {
              removed.add(thing);
              freed[0] += thing.bytes();
            }
          }
        });
      }
      return removed;
    } finally {
      workspace.delete(aside);
    }
  }

  /// What was used since then may be in use: other runs are alive.
  private Instant inUse() throws IOException {
    Optional<Instant> oldest = workspace.oldest(idle);
    if (oldest.isEmpty()) {
      return Instant.MAX;
    }
    // A run that begins later than now tells of a clock that was set: nothing is sure then.
    Instant began = oldest.get().isAfter(Instant.now()) ? Instant.EPOCH : oldest.get();
    return began.minus(CacheUsageTracker.NOTED);
  }

  /// What resists stays, and keeps nothing else from going.
  private boolean moved(Path path, Instant inUse, Path aside) {
    try {
      if (Facts.of(path).used().isBefore(inUse)) {
        Files.move(path, aside.resolve(workspace.newFile().getFileName()));
        return true;
      }
      return false;
    } catch (IOException _) {
      return false;
    }
  }

  /// Removes all content that is not what its name says, and all folders that were laid out: they
  /// have no hash to check. Later runs make what they need again.
  public Repaired repair() throws IOException {
    int damaged = 0;
    for (Thing thing : things("cas")) {
      if (isDamaged(thing.path())) {
        Files.deleteIfExists(thing.path());
        damaged++;
      }
    }
    List<Thing> folders = new ArrayList<>(things("trees"));
    folders.addAll(things("roots"));
    folders.addAll(things("git"));
    return new Repaired(damaged, folders.size() - remove(folders, (_, _) -> true).size());
  }

  private static boolean isDamaged(Path file) {
    try {
      return !Digest.ofFile(file).hash().equals(String.valueOf(file.getFileName()));
    } catch (NoSuchFileException _) {
      return false; // another one removed it
    } catch (IOException _) {
      return true;
    }
  }

  private List<Thing> things(String part) throws IOException {
    List<Thing> things = new ArrayList<>();
    collect(root.resolve(part), PARTS.getOrDefault(part, 1), things);
    return things;
  }

  private static void collect(Path folder, int depth, List<Thing> things) throws IOException {
    for (Path entry : FolderListing.globUntracked(folder, "*")) {
      try {
        if (depth > 1) {
          collect(entry, depth - 1, things);
        } else {
          Facts facts = Facts.of(entry);
          boolean isFolder = Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS);
          long size = isFolder ? size(entry) : onDisk(facts);
          things.add(new Thing(entry, size, facts.used()));
        }
      } catch (IOException _) {
        // Another one removed it, or it is none of ours.
      }
    }
  }

  private static long size(Path folder) throws IOException {
    long size = 0;
    for (Path entry : FolderListing.globUntracked(folder, "*")) {
      if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
        size += size(entry);
      } else {
        size += onDisk(Facts.of(entry));
      }
    }
    return size;
  }

  /// Most file systems give a file whole blocks. Each of its hard links counts an equal part.
  private static long onDisk(Facts facts) {
    return (facts.size() + BLOCK - 1) / BLOCK * BLOCK / Math.max(1, facts.links());
  }
}
