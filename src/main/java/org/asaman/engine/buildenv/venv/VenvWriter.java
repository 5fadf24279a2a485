package org.asaman.engine.buildenv.venv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.asaman.engine.execution.action.ExtractedDirectoryCache;
import org.asaman.engine.execution.action.LazilyCachedInputDirectory;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.FileTimeNormalizer;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.digest.Digest;

/// Writes virtual environments to the cache's `trees/` folder. A large package, such as setuptools,
/// is extracted and compiled only once. It is then mounted into every environment that needs it.
final class VenvWriter {
  /// A package with fewer files than this is copied into the virtual environment instead of being
  /// mounted. Copying a few files is faster than mounting them for every build.
  private static final int MIN_FILES_PER_MOUNT = 12;

  /// Limits the number of mounts, because the sandbox's command line has a maximum length.
  private static final int MAX_MOUNTS = 32;

  private final CacheStore store;
  private final PythonInterpreter interpreter;
  private final PythonBytecodeCache bytecodeCache;
  private final ComputeOnceMap<Digest, LazilyCachedInputDirectory.OnDisk> environments =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<String, Path> folders = new ComputeOnceMap<>();

  /// Remembers where each file was written, so that later virtual environments can hard-link to it.
  ///
  /// A file is reused only at the same relative path. Two files within one environment are
  /// therefore never linked to each other.
  private final Map<BuildEnvironment.Entry, Path> folderByEntry = new ConcurrentHashMap<>();

  VenvWriter(CacheStore store, PythonInterpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.bytecodeCache = new PythonBytecodeCache(store, interpreter);
  }

  LazilyCachedInputDirectory.OnDisk materialize(
      BuildEnvironment environment, VenvFileReader reader) {
    return environments.get(environment.digest(), () -> splitIntoMounts(environment, reader));
  }

  private LazilyCachedInputDirectory.OnDisk splitIntoMounts(
      BuildEnvironment environment, VenvFileReader reader) {
    SortedMap<String, Path> mounts = new TreeMap<>();
    List<BuildEnvironment.Entry> unmountedEntries = new ArrayList<>();
    environment.entries().stream()
        .collect(
            Collectors.groupingBy(this::topLevelPackagePath, TreeMap::new, Collectors.toList()))
        .forEach((path, entries) -> {
          if (path.isEmpty()
              || entries.size() < MIN_FILES_PER_MOUNT
              || mounts.size() == MAX_MOUNTS) {
            unmountedEntries.addAll(entries);
          } else {
            mounts.put(
                path,
                findOrWriteFolder(BuildEnvironment.ofSubset(entries), Set.of(), reader)
                    .resolve(path));
          }
        });
    return new LazilyCachedInputDirectory.OnDisk(
        findOrWriteFolder(BuildEnvironment.ofSubset(unmountedEntries), mounts.keySet(), reader),
        mounts);
  }

  /// Returns the entry's top-level package folder: `…/site-packages/foo` for
  /// `…/site-packages/foo/bar/x.py`. Returns an empty string if the entry is not in a package
  /// folder.
  private String topLevelPackagePath(BuildEnvironment.Entry entry) {
    String sitePackages = interpreter.sitePackages() + "/";
    return entry.path().startsWith(sitePackages)
        ? entry.path().substring(0, Math.max(0, entry.path().indexOf('/', sitePackages.length())))
        : "";
  }

  /// Writes the given files of a virtual environment to a cache folder, or reuses an existing
  /// folder.
  ///
  /// The folder also holds compiled `.pyc` files. The cache key includes the container image, so
  /// that a build never runs bytecode compiled in another image.
  private Path findOrWriteFolder(
      BuildEnvironment subset, Set<String> mountPoints, VenvFileReader reader) {
    // The string "checked tools 1" acts as a version number for the cache key. Older asaman
    // versions cached folders without a checksum, and those folders must not be reused.
    String key =
        Digest.ofUtf8(
                String.join(
                    "\0",
                    "checked tools 1",
                    subset.digest().toString(),
                    interpreter.fingerprint(),
                    interpreter.programRunner().fingerprint(),
                    String.join("\0", mountPoints)))
            .hash();
    return folders.get(
        key,
        () ->
            directoryCache(key)
                .find(key)
                .orElseGet(() -> writeFolder(key, subset, mountPoints, reader)));
  }

  private ExtractedDirectoryCache directoryCache(String key) {
    return new ExtractedDirectoryCache(store, "trees", new FileDigestCache(store, key));
  }

  /// Writes part of a virtual environment to a temporary folder, and then atomically moves that
  /// folder into the cache.
  private Path writeFolder(
      String key, BuildEnvironment subset, Set<String> mountPoints, VenvFileReader reader) {
    AppendOnlyDirectory staging = new AppendOnlyDirectory(store.createTempFolder("tree"));
    try {
      for (BuildEnvironment.Entry entry : subset.entries()) {
        writeEntry(entry, staging, reader);
      }
      for (String mountPoint : mountPoints) {
        staging.createFolder(mountPoint);
      }
      bytecodeCache.writeBytecode(subset, staging);
      FilePermissions.makeTraversable(staging.path());
      for (Path subfolder : staging.folders()) {
        FileTimeNormalizer.setFixedMtime(subfolder);
      }
      Path folder =
          directoryCache(key).put(staging.path(), key, subset.fileDigests(staging.path()));
      bytecodeCache.registerForReuse(subset, folder);
      subset.entries().forEach(entry -> folderByEntry.putIfAbsent(entry, folder));
      return folder;
    } catch (IOException e) {
      throw BuildToolInstaller.writeError(store, e);
    } finally {
      store.deleteTempFolder(staging.path());
    }
  }

  private void writeEntry(
      BuildEnvironment.Entry entry, AppendOnlyDirectory folder, VenvFileReader reader)
      throws IOException {
    switch (entry) {
      case BuildEnvironment.Entry.Symlink(String path, String target) ->
          Files.createSymbolicLink(folder.prepareFile(path), Path.of(target));
      case BuildEnvironment.Entry.File file -> {
        Path existingFolder = folderByEntry.get(file);
        if (existingFolder == null
            || !folder.tryHardLink(file.path(), existingFolder.resolve(file.path()))) {
          Path path = folder.prepareFile(file.path());
          reader.copyTo(file, path);
          FilePermissions.set(path, file.executable() ? "rwxr-xr-x" : "rw-r--r--");
          FileTimeNormalizer.setFixedMtime(path);
        }
      }
    }
  }
}
