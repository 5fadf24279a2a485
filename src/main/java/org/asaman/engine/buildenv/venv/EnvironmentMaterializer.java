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
import org.asaman.engine.execution.action.VerifiedDirectoryCache;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.files.FileTimeNormalizer;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// Lays environments out in `trees/`. Each large package is unpacked and compiled once, and mounted
/// into every environment that has it.
final class EnvironmentMaterializer {
  /// Fewer files are written faster than they are mounted for each build.
  private static final int FEWEST_MOUNTED = 12;

  /// The command line of a sandbox has a limited length.
  private static final int MOST_MOUNTS = 32;

  private final CacheStore store;
  private final Interpreter interpreter;
  private final BytecodeCache bytecode;
  private final OnceMap<Digest, LazyInputDirectory.OnDisk> environments = new OnceMap<>();
  private final OnceMap<String, Path> folders = new OnceMap<>();

  /// A folder of this run that has the entry. Versions of a tool share most files. The path is part
  /// of the key, so a build never sees two names of one file.
  private final Map<BuildEnvironment.Entry, Path> written = new ConcurrentHashMap<>();

  EnvironmentMaterializer(CacheStore store, Interpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.bytecode = new BytecodeCache(store, interpreter);
  }

  LazyInputDirectory.OnDisk of(BuildEnvironment environment, EnvironmentFileReader files) {
    return environments.get(environment.digest(), () -> compose(environment, files));
  }

  private LazyInputDirectory.OnDisk compose(BuildEnvironment environment, EnvironmentFileReader files) {
    SortedMap<String, Path> mounts = new TreeMap<>();
    List<BuildEnvironment.Entry> rest = new ArrayList<>();
    environment.entries().stream()
        .collect(Collectors.groupingBy(this::packageOf, TreeMap::new, Collectors.toList()))
        .forEach((path, entries) -> {
          if (path.isEmpty() || entries.size() < FEWEST_MOUNTED || mounts.size() == MOST_MOUNTS) {
            rest.addAll(entries);
          } else {
            mounts.put(path, folder(BuildEnvironment.part(entries), Set.of(), files).resolve(path));
          }
        });
    return new LazyInputDirectory.OnDisk(folder(BuildEnvironment.part(rest), mounts.keySet(), files), mounts);
  }

  /// The folder at the top of site-packages that holds an entry; empty if there is none.
  private String packageOf(BuildEnvironment.Entry entry) {
    String packages = interpreter.sitePackages() + "/";
    return entry.path().startsWith(packages)
        ? entry.path().substring(0, Math.max(0, entry.path().indexOf('/', packages.length())))
        : "";
  }

  /// Bytecode that a root's interpreter made is for builds in that root alone.
  private Path folder(BuildEnvironment part, Set<String> mountPoints, EnvironmentFileReader files) {
    // The prefix skips the folders of older versions, which have no digest to check against.
    String name =
        Digest.ofUtf8(
                String.join(
                    "\0",
                    "checked tools 1",
                    part.digest().toString(),
                    interpreter.fingerprint(),
                    interpreter.site().identity(),
                    String.join("\0", mountPoints)))
            .hash();
    return folders.get(
        name,
        () -> checked(name).find(name).orElseGet(() -> write(name, part, mountPoints, files)));
  }

  private VerifiedDirectoryCache checked(String name) {
    return new VerifiedDirectoryCache(store, "trees", new FileDigestCache(store, name));
  }

  /// The folder is made beside and renamed, so that it is there as a whole or not at all.
  private Path write(String name, BuildEnvironment part, Set<String> mountPoints, EnvironmentFileReader files) {
    AppendOnlyDirectory made = new AppendOnlyDirectory(store.temporaryFolder("tree"));
    try {
      for (BuildEnvironment.Entry entry : part.entries()) {
        write(entry, made, files);
      }
      for (String point : mountPoints) {
        made.folder(point);
      }
      bytecode.add(part, made);
      FilePermissions.enterable(made.path());
      for (Path inner : made.folders()) {
        FileTimeNormalizer.level(inner);
      }
      Path folder = checked(name).keep(made.path(), name, part.contents(made.path()));
      bytecode.share(part, folder);
      part.entries().forEach(entry -> written.putIfAbsent(entry, folder));
      return folder;
    } catch (IOException e) {
      throw BuildToolInstaller.unwritten(store, e);
    } finally {
      store.discard(made.path());
    }
  }

  private void write(BuildEnvironment.Entry entry, AppendOnlyDirectory folder, EnvironmentFileReader contents)
      throws IOException {
    switch (entry) {
      case BuildEnvironment.Entry.Link(String path, String target) ->
          Files.createSymbolicLink(folder.place(path), Path.of(target));
      case BuildEnvironment.Entry.File file -> {
        Path other = written.get(file);
        if (other == null || !folder.link(file.path(), other.resolve(file.path()))) {
          Path path = folder.place(file.path());
          contents.write(file, path);
          FilePermissions.set(path, file.executable() ? "rwxr-xr-x" : "rw-r--r--");
          FileTimeNormalizer.level(path);
        }
      }
    }
  }
}
