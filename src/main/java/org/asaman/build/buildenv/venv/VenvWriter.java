package org.asaman.build.buildenv.venv;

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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOConsumer;
import org.asaman.build.execution.action.ExtractedDirectoryCache;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDigestCache;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.FileTimeNormalizer;
import org.asaman.host.python.PythonInterpreter;

/// Writes virtual environments to the cache's `trees/` folder. A large package, such as setuptools,
/// is extracted and compiled only once. It is then mounted into every environment that needs it.
final class VenvWriter {
  /// A package with fewer files than this is copied into the virtual environment instead of being
  /// mounted. Copying a few files is faster than mounting them for every build.
  private static final int MIN_FILES_PER_MOUNT = 12;

  /// Limits the number of mounts, because the sandbox's command line has a maximum length.
  private static final int MAX_MOUNTS = 32;

  private final DiskCacheStore store;
  private final PythonInterpreter interpreter;
  private final PythonBytecodeCache bytecodeCache;
  private final ComputeOnceMap<Digest, LazyBuildInputDirectory.OnDisk> environments =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<String, Path> folders = new ComputeOnceMap<>();

  /// Maps each file that was written to the cache folder that holds it. Later virtual environments
  /// hard-link to that file instead of writing it again.
  ///
  /// The key includes the file's relative path, so two identical files in the same environment are
  /// never linked to each other.
  private final Map<BuildEnvironment.Entry, Path> folderByEntry = new ConcurrentHashMap<>();

  VenvWriter(DiskCacheStore store, PythonInterpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.bytecodeCache = new PythonBytecodeCache(store, interpreter);
  }

  LazyBuildInputDirectory.OnDisk materialize(BuildEnvironment environment, VenvFileReader reader) {
    return environments.get(environment.digest(), () -> splitIntoMounts(environment, reader));
  }

  private LazyBuildInputDirectory.OnDisk splitIntoMounts(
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
            Path folder = findOrWriteFolder(BuildEnvironment.ofSubset(entries), Set.of(), reader);
            mounts.put(path, folder.resolve(path));
          }
        });
    return new LazyBuildInputDirectory.OnDisk(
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

  /// Returns a cached folder with the given files of a virtual environment, and writes the folder
  /// if it is missing.
  ///
  /// The folder also holds compiled `.pyc` files. Each container image gets its own folder, so that
  /// a build never runs bytecode compiled in another image.
  private Path findOrWriteFolder(
      BuildEnvironment subset, Set<String> mountPoints, VenvFileReader reader) {
    // "checked tools 1" is the version of the cache format. Including it in the key prevents
    // reusing folders from older asaman versions, which saved no checksums.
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
    Supplier<Path> writer = () -> writeFolder(key, subset, mountPoints, reader);
    return folders.get(key, () -> directoryCache(key).find(key).orElseGet(writer));
  }

  private ExtractedDirectoryCache directoryCache(String key) {
    return new ExtractedDirectoryCache(store, "trees", new FileDigestCache(store, key));
  }

  /// Writes the given subset of a virtual environment's files to a folder in the cache, and returns
  /// that folder. The folder is filled at a temporary path and then moved into place atomically.
  private Path writeFolder(
      String key, BuildEnvironment subset, Set<String> mountPoints, VenvFileReader reader) {
    ExtractionDirectory staging = new ExtractionDirectory(store.createTempFolder("tree"));
    try {
      for (BuildEnvironment.Entry entry : subset.entries()) {
        writeEntry(entry, staging, reader);
      }
      for (String mountPoint : mountPoints) {
        staging.createFolders(mountPoint);
      }
      bytecodeCache.writeBytecode(subset, staging);
      FilePermissions.makeTraversable(staging.path());
      try (Stream<Path> subfolders =
          Files.find(staging.path(), Integer.MAX_VALUE, (_, stat) -> stat.isDirectory())) {
        IOConsumer.forEach(subfolders, FileTimeNormalizer::setFixedMtime);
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
      BuildEnvironment.Entry entry, ExtractionDirectory folder, VenvFileReader reader)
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
