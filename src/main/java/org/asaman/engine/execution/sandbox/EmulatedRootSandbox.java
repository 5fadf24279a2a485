package org.asaman.engine.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;
import org.asaman.engine.host.files.WindowsFileRetry;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.FolderListing;

/// The Landlock sandbox around a root of pinned packages. It copies what others would mount into a
/// folder, which `emulated_root.py` shows as the root. Only `/usr` is linked.
record EmulatedRootSandbox(LandlockSandbox landlock) implements Sandbox {
  private static final String SYSTEM = "/usr";

  @Override
  public String form() {
    return landlock.form();
  }

  @Override
  public boolean hasNamespaces() {
    return false;
  }

  @Override
  public void prepare() {
    landlock.prepare();
  }

  @Override
  public List<String> commandLine(
      HostMounts system, SandboxSpec box, Path scratch, UnaryOperator<Path> reached) {
    try {
      Path folder = FilePermissions.createPublicFolder(scratch.resolve("files")).toRealPath();
      FilePermissions.set(FilePermissions.createPublicFolder(folder.resolve("programs")), "rwxrwxrwx");
      Path root = FilePermissions.createPublicFolder(folder.resolve("root"));
      Path work = at(root, box.workingDirectory());
      for (Path writable : List.of(root.resolve("tmp"), work)) {
        FilePermissions.set(folders(writable), "rwxrwxrwx");
      }
      for (Bind bind : Stream.concat(system.binds().stream(), box.binds().stream()).toList()) {
        place(bind, root);
      }
      for (var link : system.symlinks().entrySet()) {
        Files.createSymbolicLink(at(root, link.getKey()), Path.of(link.getValue()));
      }
      LandlockSandbox.addStandIns(work);
      return landlock.commandLine(
          new LandlockSandbox.Order(
              box.words(),
              Map.of("PATH", TRUSTED_PATH),
              folder,
              List.of(at(root, SYSTEM).toRealPath().toString(), folder.toString()),
              Map.of(
                  "start_in_root",
                  List.of(box.workingDirectory()),
                  "user_in_root",
                  List.of(box.conditions().uid()))),
          box.conditions(),
          scratch);
    } catch (IOException e) {
      throw AsamanException.badFile(scratch, "cannot be written", e, "");
    }
  }

  private static void place(Bind bind, Path root) throws IOException {
    Path source = bind.source().toRealPath();
    Path target = at(root, bind.target());
    if (bind.target().equals(SYSTEM)) {
      Files.createSymbolicLink(target, source);
      return;
    }
    folders(Objects.requireNonNull(target.getParent()));
    for (Path file : FolderListing.walk(source)) {
      Path copy = target.resolve(source.relativize(file));
      if (Files.isSymbolicLink(file)) {
        String to = RootfsDirectory.target(file);
        Files.createSymbolicLink(copy, to.startsWith("/") ? at(root, to) : Path.of(to));
      } else if (Files.isDirectory(file)) {
        folders(copy);
      } else {
        Files.deleteIfExists(copy);
        WindowsFileRetry.copy(file, copy);
      }
    }
  }

  /// Makes a folder with those above it. Nothing is written through a link of a build tool.
  private static Path folders(Path folder) throws IOException {
    if (Files.exists(folder) && folder.toRealPath().equals(folder)) {
      return folder;
    }
    folders(Objects.requireNonNull(folder.getParent()));
    return FilePermissions.createPublicFolder(folder);
  }

  private static Path at(Path root, String path) {
    return Path.of(root + path);
  }
}
