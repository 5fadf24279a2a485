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
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.VerifiedDirectoryCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.FileTimeNormalizer;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.digest.Digest;

/// Writes build environments to the cache's `trees/` folder. Each large package is extracted and
/// compiled once, and then mounted into every environment that contains it.
final class EnvironmentMaterializer {
  /// For a package with fewer files, writing them is faster than mounting the package for every
  /// build.
  private static final int MIN_FILES_PER_MOUNT = 12;

  /// Limits the number of mounts, because the sandbox's command line has a maximum length.
  private static final int MAX_MOUNTS = 32;

  private final CacheStore store;
  private final Interpreter interpreter;
  private final BytecodeCache bytecodeCache;
  private final OnceMap<Digest, LazyInputDirectory.OnDisk> environments = new OnceMap<>();
  private final OnceMap<String, Path> folders = new OnceMap<>();

  /// Maps each entry to a folder written in this run from which it can be hard-linked, since
  /// versions of a tool share most files. The key includes the path, so a build never sees two hard
  /// links to the same file.
  private final Map<BuildEnvironment.Entry, Path> folderByEntry = new ConcurrentHashMap<>();

  EnvironmentMaterializer(CacheStore store, Interpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.bytecodeCache = new BytecodeCache(store, interpreter);
  }

  LazyInputDirectory.OnDisk materialize(
      BuildEnvironment environment, EnvironmentFileReader reader) {
    return environments.get(environment.digest(), () -> splitIntoMounts(environment, reader));
  }

  private LazyInputDirectory.OnDisk splitIntoMounts(
      BuildEnvironment environment, EnvironmentFileReader reader) {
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
    return new LazyInputDirectory.OnDisk(
        findOrWriteFolder(BuildEnvironment.ofSubset(unmountedEntries), mounts.keySet(), reader),
        mounts);
  }

  /// Returns the top-level folder in site-packages that contains the entry, or an empty string if
  /// there is none.
  private String topLevelPackagePath(BuildEnvironment.Entry entry) {
    String sitePackages = interpreter.sitePackages() + "/";
    return entry.path().startsWith(sitePackages)
        ? entry.path().substring(0, Math.max(0, entry.path().indexOf('/', sitePackages.length())))
        : "";
  }

  /// Returns the cached folder for `subset`, or writes it. The key includes the rootfs, because
  /// bytecode compiled inside a rootfs must be used only by builds in that rootfs.
  private Path findOrWriteFolder(
      BuildEnvironment subset, Set<String> mountPoints, EnvironmentFileReader reader) {
    // The key's prefix avoids folders written by older asaman versions, which have no digest to
    // verify against.
    String key =
        Digest.ofUtf8(
                String.join(
                    "\0",
                    "checked tools 1",
                    subset.digest().toString(),
                    interpreter.fingerprint(),
                    interpreter.context().fingerprint(),
                    String.join("\0", mountPoints)))
            .hash();
    return folders.get(
        key,
        () ->
            directoryCache(key)
                .find(key)
                .orElseGet(() -> writeFolder(key, subset, mountPoints, reader)));
  }

  private VerifiedDirectoryCache directoryCache(String key) {
    return new VerifiedDirectoryCache(store, "trees", new FileDigestCache(store, key));
  }

  /// Writes the entries to a temporary folder, and then atomically moves it into the cache.
  private Path writeFolder(
      String key, BuildEnvironment subset, Set<String> mountPoints, EnvironmentFileReader reader) {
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
      store.discard(staging.path());
    }
  }

  private void writeEntry(
      BuildEnvironment.Entry entry, AppendOnlyDirectory folder, EnvironmentFileReader reader)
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
