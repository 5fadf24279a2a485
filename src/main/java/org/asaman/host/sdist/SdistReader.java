package org.asaman.host.sdist;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.TarMemberMetadata;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.UnpackedArchive;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.sdist.SourceTree.Entry;

/// Reads an sdist's files into the cache. This is safe for untrusted sdists: files are stored by
/// hash rather than by path, and no code is run.
///
/// All files must be inside one top-level folder, such as `demo-1.0/`. That folder may have any
/// name, and is stripped from the paths.
public final class SdistReader implements ArchiveMemberSink {
  /// Stores the content of an archive member, whose digest is already known.
  interface ContentWriter {
    void write(String path, boolean executable, InputStream content, Digest digest)
        throws IOException;
  }

  /// The files of an sdist, and the order of their modification times.
  public record Contents(SourceTree tree, SourceFileTimes times) {}

  private final UnpackedArchive archive;
  private final ContentWriter contentWriter;
  private final String displayName;
  private final SortedMap<String, Entry> entries = new TreeMap<>();
  private final Map<String, Instant> timesByArchivePath = new HashMap<>();
  private String topFolder = "";

  private SdistReader(UnpackedArchive archive, ContentWriter contentWriter, String displayName) {
    this.archive = archive;
    this.contentWriter = contentWriter;
    this.displayName = displayName;
  }

  /// Reads a cached archive as a source tree.
  ///
  /// @param fileName only its extension is used, to select the archive format
  /// @param displayName the archive's name in error messages
  public static SourceTree read(
      String fileName, String displayName, Digest content, DiskCacheStore store) {
    return visit(
            fileName,
            displayName,
            content,
            store,
            isHostCaseSensitive(),
            archive -> new SdistReader(archive, storeIn(store), displayName))
        .buildTree();
  }

  public static Contents readWithTimes(String fileName, Digest content, DiskCacheStore store) {
    return readWithTimes(fileName, content, store, storeIn(store));
  }

  private static ContentWriter storeIn(DiskCacheStore store) {
    return (_, _, file, digest) -> store.put(file, digest);
  }

  static Contents readWithTimes(
      String fileName, Digest content, DiskCacheStore store, ContentWriter contentWriter) {
    SdistReader reader =
        visit(
            fileName, content, store, archive -> new SdistReader(archive, contentWriter, fileName));
    return new Contents(reader.buildTree(), reader.buildFileTimes());
  }

  /// Reads a cached Rust crate as a source tree. Accepts file names that differ only in case, such
  /// as `README` and `readme`, even on a case-insensitive file system.
  public static SourceTree readCrate(String displayName, Digest content, DiskCacheStore store) {
    return visit(
            "crate.tar.gz",
            displayName,
            content,
            store,
            /* isCaseSensitive= */ true,
            archive -> new SdistReader(archive, storeIn(store), displayName))
        .buildTree();
  }

  private SourceTree buildTree() {
    if (entries.isEmpty()) {
      throw invalidArchive("", "holds no source");
    }
    return new SourceTree(entries);
  }

  private SourceFileTimes buildFileTimes() {
    Map<String, Instant> times = new HashMap<>();
    entries.forEach((path, entry) -> {
      if (entry instanceof Entry.File) {
        times.put(path, timesByArchivePath.getOrDefault(topFolder + "/" + path, Instant.EPOCH));
      }
    });
    return SourceFileTimes.of(times);
  }

  /// Passes each member of a cached archive to `sink`.
  public static void visitMembers(
      ArchiveMemberSink sink, String fileName, Digest content, DiskCacheStore store) {
    ArchiveMemberSink _ = visit(fileName, content, store, _ -> sink);
  }

  /// Like [#visitMembers], for a sink that asks the archive for the hashes of its files.
  static <S extends ArchiveMemberSink> S visit(
      String fileName,
      Digest content,
      DiskCacheStore store,
      Function<UnpackedArchive, S> createSink) {
    return visit(fileName, fileName, content, store, isHostCaseSensitive(), createSink);
  }

  private static <S extends ArchiveMemberSink> S visit(
      String fileName,
      String displayName,
      Digest content,
      DiskCacheStore store,
      boolean isCaseSensitive,
      Function<UnpackedArchive, S> createSink) {
    try (UnpackedArchive archive =
        store
            .unpackedArchives()
            .open(
                ArchiveFileExtensions.genericSdistName(fileName),
                store.verifiedPath(content),
                isCaseSensitive)) {
      S sink = createSink.apply(archive);
      archive.visit(sink);
      return sink;
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(String _, String member, String message, _)
          ? new AsamanException(new Problem.BadArchive(displayName, member, message), e)
          : e;
    } catch (IOException e) {
      throw AsamanException.unreadable(displayName, e);
    }
  }

  private static boolean isHostCaseSensitive() {
    return OperatingSystem.current() == OperatingSystem.LINUX;
  }

  private AsamanException invalidArchive(String member, String message) {
    return AsamanException.badArchive(displayName, member, message);
  }

  @Override
  public void directory(String path) {
    stripTopFolder(path).ifPresent(relativePath -> entries.put(relativePath, new Entry.Folder()));
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    String relativePath = requireRelativePath(path);
    Digest digest = archive.fingerprint(path).digest();
    contentWriter.write(relativePath, executable, content, digest);
    entries.put(relativePath, new Entry.File(digest, executable));
  }

  @Override
  public void symlink(String path, String target) {
    entries.put(requireRelativePath(path), new Entry.Symlink(target));
  }

  @Override
  public void hardLink(String path, String target) {
    entries.put(
        requireRelativePath(path),
        Objects.requireNonNull(entries.get(requireRelativePath(target))));
  }

  @Override
  public void tarMetadata(String path, TarMemberMetadata metadata) {
    metadata.modifiedTime().ifPresent(time -> timesByArchivePath.put(path, time));
  }

  @Override
  public void zipMetadata(ZipMember member) {
    timesByArchivePath.put(member.name(), member.modifiedTime().toInstant(ZoneOffset.UTC));
  }

  private String requireRelativePath(String path) {
    return stripTopFolder(path)
        .orElseThrow(() -> invalidArchive(path, "stands beside the top folder of the source"));
  }

  /// Strips the archive's top-level folder: `demo-1.0/setup.py` becomes `setup.py`, and `demo-1.0`
  /// gives empty. Throws if the archive has a second top-level entry.
  private Optional<String> stripTopFolder(String path) {
    int slash = path.indexOf('/');
    String firstSegment = slash < 0 ? path : path.substring(0, slash);
    if (topFolder.isEmpty()) {
      topFolder = firstSegment;
    } else if (!topFolder.equals(firstSegment)) {
      throw invalidArchive(path, "stands beside the top folder '" + topFolder + "' of the source");
    }
    return slash < 0 ? Optional.empty() : Optional.of(path.substring(slash + 1));
  }
}
