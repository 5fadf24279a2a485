package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.WindowsFileOperationRetrier;

/// A Landlock sandbox that gives a `--hermetic` build its own root file system.
///
/// Landlock cannot mount anything. Instead, the build's files are copied into one directory, and
/// the script `emulated_root.py` makes that directory appear as `/`. Only `/usr` is symlinked
/// rather than copied.
record LandlockRootfsSandbox(LandlockSandbox landlock) implements Sandbox {
  private static final String USR_DIRECTORY = "/usr";
  private static final String FILES_DIRECTORY = "files";
  private static final String ROOT_DIRECTORY = "root";

  @Override
  public String name() {
    return landlock.name();
  }

  @Override
  public boolean hasNamespaces() {
    return false;
  }

  @Override
  public Optional<Path> emulatedRoot(Path scratch) {
    return Optional.of(scratch.resolve(FILES_DIRECTORY, ROOT_DIRECTORY));
  }

  @Override
  public void prepare() {
    landlock.prepare();
  }

  @Override
  public List<String> commandLine(
      SandboxSystemMounts systemMounts,
      SandboxSpec spec,
      Path scratch,
      UnaryOperator<Path> toAccessiblePath) {
    try {
      Path folder =
          FilePermissions.createPublicFolder(scratch.resolve(FILES_DIRECTORY)).toRealPath();
      FilePermissions.set(
          FilePermissions.createPublicFolder(folder.resolve("programs")), "rwxrwxrwx");
      Path rootfs = FilePermissions.createPublicFolder(folder.resolve(ROOT_DIRECTORY));
      Path workingDirectory = resolveInRootfs(rootfs, spec.workingDirectory());
      for (Path writableDirectory : List.of(rootfs.resolve("tmp"), workingDirectory)) {
        FilePermissions.set(createDirectories(writableDirectory), "rwxrwxrwx");
      }
      for (BindMount bind :
          Stream.concat(systemMounts.binds().stream(), spec.inputBinds().stream()).toList()) {
        emulateBindMount(bind, rootfs);
      }
      for (var link : systemMounts.symlinks().entrySet()) {
        Files.createSymbolicLink(resolveInRootfs(rootfs, link.getKey()), Path.of(link.getValue()));
      }
      LandlockSandbox.installPythonShims(workingDirectory);
      return landlock.commandLine(
          new LandlockSandbox.SupervisorRequest(
              spec.innerCommand(),
              Map.of("PATH", TRUSTED_PATH),
              folder,
              List.of(
                  resolveInRootfs(rootfs, USR_DIRECTORY).toRealPath().toString(),
                  folder.toString()),
              Map.of(
                  "start_in_root",
                  List.of(spec.workingDirectory()),
                  "user_in_root",
                  List.of(spec.settings().uid()))),
          spec.settings(),
          scratch);
    } catch (IOException e) {
      throw AsamanException.badFile(
          scratch, "failed to prepare the build sandbox", e, DiskCacheStore.ioErrorHints());
    }
  }

  private static void emulateBindMount(BindMount bind, Path rootfs) throws IOException {
    Path source = bind.source().toRealPath();
    Path target = resolveInRootfs(rootfs, bind.target());
    if (bind.target().equals(USR_DIRECTORY)) {
      Files.createSymbolicLink(target, source);
      return;
    }
    createDirectories(Objects.requireNonNull(target.getParent()));
    for (Path file : DirectoryLister.walk(source)) {
      Path copy = target.resolve(source.relativize(file));
      if (Files.isSymbolicLink(file)) {
        String linkTarget = RootfsDirectory.readSymlink(file);
        Files.createSymbolicLink(
            copy,
            linkTarget.startsWith("/") ? resolveInRootfs(rootfs, linkTarget) : Path.of(linkTarget));
      } else if (Files.isDirectory(file)) {
        createDirectories(copy);
      } else {
        Files.deleteIfExists(copy);
        WindowsFileOperationRetrier.copy(file, copy);
      }
    }
  }

  /// Creates a directory and its parents. Never follows a symlink, because a malicious build
  /// dependency could use one to redirect the write.
  private static Path createDirectories(Path folder) throws IOException {
    if (Files.exists(folder) && folder.toRealPath().equals(folder)) {
      return folder;
    }
    createDirectories(Objects.requireNonNull(folder.getParent()));
    return FilePermissions.createPublicFolder(folder);
  }

  private static Path resolveInRootfs(Path rootfs, String path) {
    return Path.of(rootfs + path);
  }
}
