package org.asaman.sync.check;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.jspecify.annotations.Nullable;

/// The source files of a built wheel, used to tell whether a difference from the published wheel
/// comes from a patch or a generated file. The sdist is read lazily.
final class WheelSourceFiles implements AutoCloseable {
  private final SourcePackage source;
  private final DiskCacheStore store;
  private final Supplier<StaticallyAnalyzedProject> project = new Lazy<>(this::analyze);
  private final Supplier<Set<FileEdit>> edits = new Lazy<>(this::findEdits);
  private final Supplier<Set<String>> hashes = new Lazy<>(this::findHashes);
  private final Supplier<Map<String, List<String>>> pathsByName =
      new Lazy<>(() ->
          sdist().paths().stream().collect(Collectors.groupingBy(ArchiveMemberPaths::fileName)));
  private @Nullable SdistFileTree sdist;

  /// A file that the user's patches have changed. `oldHash` is empty for a new file, and `newHash`
  /// for a deleted one.
  private record FileEdit(String fileName, String oldHash, String newHash) {}

  WheelSourceFiles(SourcePackage source, DiskCacheStore store) {
    this.source = source;
    this.store = store;
  }

  /// Returns all that the files of a source depend on, for the key of a cached fact.
  static List<?> identify(SourcePackage source) {
    return List.of(
        source.release(),
        source.sdist().fileName(),
        source.sdist().digest(),
        source.tree(),
        source.config().changesSource());
  }

  /// Returns the build settings of the sdist, without the user's patches.
  StaticallyAnalyzedProject project() {
    return project.get();
  }

  boolean isPatched() {
    return source.config().changesSource();
  }

  /// Returns true if the user's patches turn the published file into the built one.
  boolean isResultOfPatch(String path, FileTree published, FileTree built) {
    return isPatched()
        && edits
            .get()
            .contains(
                new FileEdit(
                    ArchiveMemberPaths.fileName(path), hash(published, path), hash(built, path)));
  }

  /// Returns true if the build generated this file of the wheel, because no source file has the
  /// same content.
  boolean isGenerated(String path, FileTree built) {
    return !hashes.get().contains(hash(built, path));
  }

  /// Returns the sdist's files that have the name and the lines of a wheel's file.
  List<String> findOriginals(String path, FileTree wheel) {
    return pathsByName.get().getOrDefault(ArchiveMemberPaths.fileName(path), List.of()).stream()
        .filter(own ->
            hasSameLines(own, path, wheel)
                || (path.startsWith(InstalledLayout.SCRIPTS)
                    && PythonCode.isSameScript(sdist().readBytes(own), wheel.readBytes(path))))
        .toList();
  }

  /// Like [#findOriginals], but the build may have renamed the file.
  List<String> findOriginalsOfAnyName(String path, FileTree wheel) {
    List<String> originals = findOriginals(path, wheel);
    return originals.isEmpty() && wheel.fingerprint(path).size() > 0
        ? sdist().paths().stream().filter(own -> hasSameLines(own, path, wheel)).toList()
        : originals;
  }

  private boolean hasSameLines(String own, String path, FileTree wheel) {
    return sdist().fingerprint(own).equalsIgnoringLineEndings(wheel.fingerprint(path));
  }

  boolean isAddedByPatch(String path, FileTree built) {
    return isPatched()
        && edits.get().stream().anyMatch(edit -> edit.newHash().equals(hash(built, path)));
  }

  /// Returns the hash of an sdist's file after the user's patches, or `""` if they delete it.
  String hashPatched(String path) {
    return isPatched() ? findPatched(path).map(Digest::hash).orElse("") : hash(sdist(), path);
  }

  /// Returns empty if the patches delete the file, or if it is too large.
  Optional<byte[]> readPatched(String path) {
    return isPatched()
        ? findPatched(path)
            .filter(content -> content.size() <= FileTree.MAX_CONTENT_BYTES)
            .map(store::read)
        : sdist().readBytes(path);
  }

  private Optional<Digest> findPatched(String path) {
    return new MerkleTreeStore(store).findFile(source.tree(), path);
  }

  Set<String> fileNames() {
    return pathsByName.get().keySet();
  }

  private static String hash(FileTree files, String path) {
    return files.hasFile(path) ? files.fingerprint(path).sha256() : "";
  }

  private SdistFileTree sdist() {
    if (sdist == null) {
      SourcePackage.SdistFile file = source.sdist();
      sdist = SdistFileTree.read(file.fileName(), store.verifiedPath(file.digest()), store);
    }
    return sdist;
  }

  private StaticallyAnalyzedProject analyze() {
    return StaticallyAnalyzedProject.analyze(sdist(), source.release());
  }

  private Set<FileEdit> findEdits() {
    Set<String> paths = new HashSet<>(sdist().paths());
    new MerkleTreeStore(store).listFiles(source.tree(), "").forEach(paths::add);
    return paths.stream()
        .map(path ->
            new FileEdit(ArchiveMemberPaths.fileName(path), hash(sdist(), path), hashPatched(path)))
        .filter(edit -> !edit.oldHash().equals(edit.newHash()))
        .collect(Collectors.toSet());
  }

  private Set<String> findHashes() {
    return Stream.concat(
            sdist().paths().stream().map(path -> hash(sdist(), path)),
            isPatched() ? edits.get().stream().map(FileEdit::newHash) : Stream.empty())
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    if (sdist != null) {
      sdist.close();
    }
  }
}
