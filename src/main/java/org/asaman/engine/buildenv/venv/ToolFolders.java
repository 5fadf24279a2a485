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
import org.asaman.engine.execution.action.CheckedFolders;
import org.asaman.engine.execution.action.InputFolder;
import org.asaman.engine.host.concurrent.Once;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.FileDigests;
import org.asaman.engine.host.files.FileTimes;
import org.asaman.engine.host.files.Permissions;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;

/// Lays environments out in `trees/`. Each large package is unpacked and compiled once, and mounted
/// into every environment that has it.
final class ToolFolders {
  /// Fewer files are written faster than they are mounted for each build.
  private static final int FEWEST_MOUNTED = 12;

  /// The command line of a sandbox has a limited length.
  private static final int MOST_MOUNTS = 32;

  private final Store store;
  private final Interpreter interpreter;
  private final Bytecode bytecode;
  private final Once<Digest, InputFolder.OnDisk> environments = new Once<>();
  private final Once<String, Path> folders = new Once<>();

  /// A folder of this run that has the entry. Versions of a tool share most files. The path is part
  /// of the key, so a build never sees two names of one file.
  private final Map<Environment.Entry, Path> written = new ConcurrentHashMap<>();

  ToolFolders(Store store, Interpreter interpreter) {
    this.store = store;
    this.interpreter = interpreter;
    this.bytecode = new Bytecode(store, interpreter);
  }

  InputFolder.OnDisk of(Environment environment, ToolFiles files) {
    return environments.get(environment.digest(), () -> compose(environment, files));
  }

  private InputFolder.OnDisk compose(Environment environment, ToolFiles files) {
    SortedMap<String, Path> mounts = new TreeMap<>();
    List<Environment.Entry> rest = new ArrayList<>();
    environment.entries().stream()
        .collect(Collectors.groupingBy(this::packageOf, TreeMap::new, Collectors.toList()))
        .forEach((path, entries) -> {
          if (path.isEmpty() || entries.size() < FEWEST_MOUNTED || mounts.size() == MOST_MOUNTS) {
            rest.addAll(entries);
          } else {
            mounts.put(path, folder(Environment.part(entries), Set.of(), files).resolve(path));
          }
        });
    return new InputFolder.OnDisk(folder(Environment.part(rest), mounts.keySet(), files), mounts);
  }

  /// The folder at the top of site-packages that holds an entry; empty if there is none.
  private String packageOf(Environment.Entry entry) {
    String packages = interpreter.sitePackages() + "/";
    return entry.path().startsWith(packages)
        ? entry.path().substring(0, Math.max(0, entry.path().indexOf('/', packages.length())))
        : "";
  }

  /// Bytecode that a root's interpreter made is for builds in that root alone.
  private Path folder(Environment part, Set<String> mountPoints, ToolFiles files) {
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

  private CheckedFolders checked(String name) {
    return new CheckedFolders(store, "trees", new FileDigests(store, name));
  }

  /// The folder is made beside and renamed, so that it is there as a whole or not at all.
  private Path write(String name, Environment part, Set<String> mountPoints, ToolFiles files) {
    GrowingFolder made = new GrowingFolder(store.temporaryFolder("tree"));
    try {
      for (Environment.Entry entry : part.entries()) {
        write(entry, made, files);
      }
      for (String point : mountPoints) {
        made.folder(point);
      }
      bytecode.add(part, made);
      Permissions.enterable(made.path());
      for (Path inner : made.folders()) {
        FileTimes.level(inner);
      }
      Path folder = checked(name).keep(made.path(), name, part.contents(made.path()));
      bytecode.share(part, folder);
      part.entries().forEach(entry -> written.putIfAbsent(entry, folder));
      return folder;
    } catch (IOException e) {
      throw ToolInstaller.unwritten(store, e);
    } finally {
      store.discard(made.path());
    }
  }

  private void write(Environment.Entry entry, GrowingFolder folder, ToolFiles contents)
      throws IOException {
    switch (entry) {
      case Environment.Entry.Link(String path, String target) ->
          Files.createSymbolicLink(folder.place(path), Path.of(target));
      case Environment.Entry.File file -> {
        Path other = written.get(file);
        if (other == null || !folder.link(file.path(), other.resolve(file.path()))) {
          Path path = folder.place(file.path());
          contents.write(file, path);
          Permissions.set(path, file.executable() ? "rwxr-xr-x" : "rw-r--r--");
          FileTimes.level(path);
        }
      }
    }
  }
}
