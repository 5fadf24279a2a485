package org.asaman.engine.source.sdist;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.source.sdist.SourceTree.Entry;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveExtensions;

/// Reads an sdist into the store: nothing is unpacked to disk under a name of the archive's, and
/// nothing of it is run.
///
/// All members lie in one top folder, whose name does not matter and is dropped.
public final class SdistReader implements ArchiveMemberSink {
  /// Keeps the content of a file somewhere.
  interface Keeper {
    Digest keep(String path, boolean executable, InputStream content) throws IOException;
  }

  private final Keeper keeper;
  private final String shown;
  private final SortedMap<String, Entry> entries = new TreeMap<>();
  private String top = "";

  private SdistReader(Keeper keeper, String shown) {
    this.keeper = keeper;
    this.shown = shown;
  }

  /// The tree that an archive of the store holds.
  public static SourceTree read(String fileName, String shown, Digest content, CacheStore store) {
    return read(fileName, shown, content, store, (_, _, file) -> store.put(file));
  }

  static SourceTree read(
      String fileName, String shown, Digest content, CacheStore store, Keeper keeper) {
    SdistReader reader = new SdistReader(keeper, shown);
    give(reader, fileName, shown, content, store);
    return reader.tree();
  }

  /// The tree of a Rust crate. Two of its files may differ in case alone.
  public static SourceTree readCrate(String shown, Digest content, CacheStore store) {
    SdistReader reader = new SdistReader((_, _, file) -> store.put(file), shown);
    open(
        "crate.tar.gz",
        shown,
        content,
        store,
        file -> SourceArchiveReader.readCaseSensitive(file.toString(), file, ArchiveLimits.DEFAULT, reader));
    return reader.tree();
  }

  private SourceTree tree() {
    if (entries.isEmpty()) {
      throw refuse("", "holds no source");
    }
    return new SourceTree(entries);
  }

  /// Gives all members of an archive of the store to a sink.
  static void give(ArchiveMemberSink sink, String fileName, String shown, Digest content, CacheStore store) {
    open(
        fileName,
        shown,
        content,
        store,
        file -> {
          if (OperatingSystem.current() == OperatingSystem.LINUX) {
            SourceArchiveReader.readCaseSensitive(file.toString(), file, ArchiveLimits.DEFAULT, sink);
          } else {
            SourceArchiveReader.read(file, ArchiveLimits.DEFAULT, sink);
          }
        });
  }

  private static void open(
      String fileName, String shown, Digest content, CacheStore store, Consumer<Path> read) {
    try (ScratchFolder folder = store.createScratchFolder("sdist")) {
      Path archive = folder.resolve(ArchiveExtensions.genericSdistName(fileName));
      store.materialize(content, archive);
      read.accept(archive);
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(String _, String member, String what)
          ? new AsamanException(new Problem.BadArchive(shown, member, what), e)
          : e;
    } catch (IOException e) {
      throw AsamanException.unreadable(shown, e);
    }
  }

  private AsamanException refuse(String member, String what) {
    return AsamanException.badArchive(shown, member, what);
  }

  @Override
  public void directory(String path) {
    below(path).ifPresent(inner -> entries.put(inner, new Entry.Folder()));
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    entries.put(
        belowTop(path),
        new Entry.File(keeper.keep(belowTop(path), executable, content), executable));
  }

  @Override
  public void symlink(String path, String target) {
    entries.put(belowTop(path), new Entry.Link(target));
  }

  @Override
  public void hardLink(String path, String existing) {
    entries.put(belowTop(path), Objects.requireNonNull(entries.get(belowTop(existing))));
  }

  private String belowTop(String path) {
    return below(path)
        .orElseThrow(() -> refuse(path, "stands beside the top folder of the source"));
  }

  /// The path without the one top folder; empty for that folder itself.
  private Optional<String> below(String path) {
    int slash = path.indexOf('/');
    String first = slash < 0 ? path : path.substring(0, slash);
    if (top.isEmpty()) {
      top = first;
    } else if (!top.equals(first)) {
      throw refuse(path, "stands beside the top folder '" + top + "' of the source");
    }
    return slash < 0 ? Optional.empty() : Optional.of(path.substring(slash + 1));
  }
}
