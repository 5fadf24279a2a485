package org.asaman.build.execution.sandbox;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.build.execution.action.BuildActionResult.OutputFile;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.PollingFileLocker;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.process.ShutdownHook;

/// A build's working directory on the host, used with the Landlock sandbox or without a sandbox.
///
/// The directory is private to the user, locked while in use, and deleted on close.
///
/// Keep the file and directory names in sync with `leftovers.py`, which cleans up after killed
/// runs.
///
/// @param requestedPath the Unix path that the build asks for, such as
///   `/tmp/pip-wheel-build/demo-1.0`
/// @param folder the directory's actual path. On Windows it is under `%TEMP%`, because anyone can
///   write to `C:\tmp`
record HostBuildDirectory(String requestedPath, Path folder, Semaphore semaphore, FileChannel lock)
    implements AutoCloseable {
  /// Lets other users traverse the parent of the build directories. If asaman runs as root, each
  /// build runs as another user, who must be able to reach the build directory.
  private static final String PARENT_PERMISSIONS = "rwx--x--x";

  /// Wheels are normally built below this directory, so that the build path is the same on every
  /// machine.
  private static final String FIXED_PATH_PREFIX = "/tmp/pip-wheel-build/";

  private static final String RANDOM_PATH_PREFIX = "/tmp/asaman-box-";

  private static final Hint MOUNT_HINT = Hint.of("mount /tmp with the options `rw,exec`");

  /// One semaphore per build directory. File locks only exclude other processes, so builds in this
  /// process wait for each other here.
  private static final ConcurrentHashMap<Path, Semaphore> SEMAPHORES = new ConcurrentHashMap<>();

  /// Locks and creates the build directory at the absolute path `requestedPath`. Waits if another
  /// build is using that directory.
  static HostBuildDirectory acquire(String requestedPath) throws IOException, InterruptedException {
    Path folder =
        OperatingSystem.isWindows()
            ? Path.of(System.getProperty("java.io.tmpdir"))
                .toRealPath()
                .resolve(requestedPath.replaceFirst("^/(tmp/)?", ""))
            : Path.of(requestedPath);
    return acquire(requestedPath, folder);
  }

  /// Creates the requested build directory, and locks it against other builds.
  ///
  /// Falls back to a directory with a random path in two cases:
  /// - The requested directory is unavailable, for example because another user owns it.
  /// - The requested directory is outside `/tmp/pip-wheel-build`, where asaman normally builds.
  static HostBuildDirectory acquireWithFallback(String requestedPath)
      throws IOException, InterruptedException {
    try {
      return requestedPath.startsWith(FIXED_PATH_PREFIX)
          ? acquire(requestedPath)
          : acquireRandom(requestedPath);
    } catch (AsamanException | IOException _) {
      return acquireRandom(requestedPath);
    }
  }

  static HostBuildDirectory acquireRandom(String requestedPath)
      throws IOException, InterruptedException {
    String randomParent = RANDOM_PATH_PREFIX + UUID.randomUUID().toString().substring(0, 8);
    return acquire(
        requestedPath, Path.of(randomParent).resolve(Path.of(requestedPath).getFileName()));
  }

  /// Returns false if `/tmp` is read-only or mounted `noexec`, so that no build can run there.
  static boolean isAvailable() {
    try (HostBuildDirectory _ = acquireRandom("/tmp/probe")) {
      return true;
    } catch (AsamanException | IOException _) {
      return false;
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while trying a build directory");
    }
  }

  /// Returns true if the build had to use a random directory instead of its usual fixed path under
  /// `/tmp/pip-wheel-build`.
  boolean isFallback() {
    return requestedPath.startsWith(FIXED_PATH_PREFIX) && !folder.startsWith(FIXED_PATH_PREFIX);
  }

  private static HostBuildDirectory acquire(String requestedPath, Path folder)
      throws IOException, InterruptedException {
    if (folder.startsWith("/tmp") && !Files.isWritable(Path.of("/tmp"))) {
      throw new AsamanException(
          new Problem.SandboxUnavailable("cannot write to /tmp, where builds run", MOUNT_HINT));
    }
    Semaphore semaphore =
        folder.toString().startsWith(RANDOM_PATH_PREFIX)
            ? new Semaphore(1)
            : SEMAPHORES.computeIfAbsent(folder, _ -> new Semaphore(1));
    semaphore.acquire();
    HostBuildDirectory buildDirectory;
    try {
      buildDirectory =
          new HostBuildDirectory(requestedPath, folder, semaphore, acquireFileLock(folder));
    } catch (IOException | InterruptedException | RuntimeException e) {
      semaphore.release();
      throw e;
    }
    try {
      RecursiveDeleter.delete(folder); // Remove the leftovers of a killed run.
      NoexecMountCheck.requireExecAllowed(
          FilePermissions.createPrivateFolder(folder), "/tmp", MOUNT_HINT);
      return buildDirectory;
    } catch (IOException | AsamanException e) {
      buildDirectory.close();
      throw e;
    }
  }

  /// Locks the file `<folder>.lock`, waiting if another process holds the lock.
  ///
  /// The holder deletes the file when done, because other users would lack permission to open it. A
  /// waiting process can therefore end up locking a deleted file, which protects nothing. In that
  /// case, this method tries again.
  private static FileChannel acquireFileLock(Path folder) throws IOException, InterruptedException {
    Path file = lockFile(folder);
    while (true) {
      try {
        ensurePrivateParent(parent(folder));
        FileChannel lock =
            FileChannel.open(
                file,
                Set.of(
                    StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                FilePermissions.modeAttributes(file, "rw-------"));
        boolean isLocked = false;
        try {
          isLocked = lockAndVerify(lock, file);
          if (isLocked) {
            return lock;
          }
        } finally {
          if (!isLocked) {
            lock.close();
          }
        }
      } catch (NoSuchFileException _) {
        // The previous holder deleted the lock file or its directory, so retry.
      }
    }
  }

  /// Locks `channel`, which was opened from `file`. Returns false if another process has replaced
  /// the file in the meantime.
  ///
  /// To detect a replacement, this method gives the open file a random length, and then reads the
  /// length through the path. Comparing inode numbers would not work, because they get reused.
  /// Opening the file again would not work either, because closing it releases the POSIX lock.
  static boolean lockAndVerify(FileChannel channel, Path file)
      throws IOException, InterruptedException {
    var _ = PollingFileLocker.acquire(channel);
    // While we waited for the file lock, another user may have replaced the parent directory.
    requirePrivate(parent(file));
    int randomSize = ThreadLocalRandom.current().nextInt(1, 1 << 17);
    int _ = channel.truncate(0).write(ByteBuffer.allocate(1), randomSize - 1L);
    return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).size()
        == randomSize;
  }

  private static Path parent(Path folder) {
    return Objects.requireNonNull(folder.getParent());
  }

  private static Path lockFile(Path folder) {
    return parent(folder).resolve(folder.getFileName() + ".lock");
  }

  /// Prepares a command to run in this directory.
  ///
  /// The arguments, the environment and `.cargo/config.toml` refer to a fixed build path, such as
  /// `/tmp/pip-wheel-build/demo-1.0`. This method replaces it with the directory's actual path.
  SandboxSpec prepareSpec(
      List<String> arguments, Map<String, String> environment, SandboxExecutionSettings settings)
      throws IOException {
    SortedMap<String, String> variables = new TreeMap<>();
    environment.forEach((name, value) -> variables.put(name, rewritePaths(value)));
    // The build may not write to the host's /tmp, so move HOME and TMPDIR into the build directory.
    for (String name : List.of("HOME", "TMPDIR")) {
      String value = variables.getOrDefault(name, "");
      if (value.startsWith("/tmp/") && !value.startsWith(folder.toString())) {
        variables.put(name, folder + value);
      }
    }
    if (OperatingSystem.isWindows()) {
      // Also set the Windows equivalents of HOME, TMPDIR and USER.
      Map.of("USERPROFILE", "HOME", "TEMP", "TMPDIR", "TMP", "TMPDIR", "USERNAME", "USER")
          .forEach(
              (name, unixName) -> variables.computeIfAbsent(name, _ -> variables.get(unixName)));
      variables.put("PYTHONUTF8", "1");
    }
    Path cargoConfig = folder.resolve(".cargo/config.toml");
    if (Files.isRegularFile(cargoConfig)) {
      Files.writeString(cargoConfig, rewritePaths(Files.readString(cargoConfig)));
    }
    return SandboxSpec.of(
        folder.toString(),
        /* systemBinds= */ List.of(),
        variables,
        arguments.stream().map(this::rewritePaths).toList(),
        settings);
  }

  /// Returns a process builder that runs the command of `spec` without any sandbox.
  ProcessBuilder processBuilder(SandboxSpec spec) {
    List<String> command = new ArrayList<>(spec.arguments());
    if (!command.getFirst().matches("(?s).*[/\\\\].*")) {
      ExecutableSearchPath.of(spec.environment())
          .find(command.getFirst())
          .ifPresent(program -> command.set(0, program.toString()));
    }
    return OperatingSystem.current()
        .newProcessBuilder(command, spec.environment())
        .directory(folder.toFile());
  }

  /// Replaces the path that the build asked for with this directory's actual path, everywhere in
  /// `text`.
  private String rewritePaths(String text) {
    return Pattern.compile(Pattern.quote(requestedPath) + "([\\w./-]*)")
        .matcher(text)
        .replaceAll(match ->
            Matcher.quoteReplacement(folder + match.group(1).replace('/', File.separatorChar)));
  }

  /// Caches and returns the regular files directly in the output directory. Returns an empty
  /// `Optional` if their total size exceeds `maxBytes`.
  Optional<List<OutputFile>> collectOutputs(
      String outputDirectory, long maxBytes, DiskCacheStore store) throws IOException {
    if (!Files.isDirectory(folder.resolve(outputDirectory), LinkOption.NOFOLLOW_LINKS)) {
      return Optional.of(List.of());
    }
    List<Path> files =
        DirectoryLister.listUntracked(folder.resolve(outputDirectory)).stream()
            .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
            .toList();
    if (files.stream().mapToLong(file -> file.toFile().length()).sum() > maxBytes) {
      return Optional.empty();
    }
    List<OutputFile> outputs = new ArrayList<>();
    for (Path file : files) {
      outputs.add(
          new OutputFile(
              outputDirectory + "/" + file.getFileName(),
              store.putFile(file),
              FilePermissions.isExecutable(file)));
    }
    return Optional.of(outputs);
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      RecursiveDeleter.delete(folder);
      // On Unix, the parent directory has the same path for all users, but is private to the user
      // who created it. Delete it so that other users can build. On Windows, keep the parent
      // directory: each user has a separate one, and deleting it would fail during concurrent
      // builds.
      if (!OperatingSystem.isWindows()) {
        Files.deleteIfExists(lockFile(folder));
        Files.deleteIfExists(parent(folder));
      }
    } catch (DirectoryNotEmptyException _) {
      // Another build of this user is still using the parent directory.
    } finally {
      semaphore.release();
    }
  }

  /// Calls [#close] on a background thread, so that the next build need not wait. On some disks,
  /// deleting a directory takes as long as a small build.
  void closeInBackground() throws IOException {
    CompletableFuture<Void> completion = new CompletableFuture<>();
    ShutdownHook shutdownHook;
    try {
      shutdownHook = new ShutdownHook(completion::join);
    } catch (CancellationException _) {
      close();
      return;
    }
    Thread.ofPlatform()
        .start(() -> {
          try (shutdownHook) {
            close();
          } catch (IOException _) {
            // Cleanup is best effort, so leave the remaining files behind.
          } finally {
            completion.complete(null);
          }
        });
  }

  /// Creates the parent of the build directories. Throws if it already exists and is not private to
  /// the current user.
  private static void ensurePrivateParent(Path parent) throws IOException {
    try {
      FilePermissions.set(FilePermissions.createPrivateFolder(parent), PARENT_PERMISSIONS);
    } catch (FileAlreadyExistsException _) {
      requirePrivate(parent);
    }
  }

  private static void requirePrivate(Path parent) throws IOException {
    if (OperatingSystem.isWindows()) {
      return;
    }
    PosixFileAttributes attributes =
        Files.readAttributes(parent, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!attributes.isDirectory()
        || !attributes.owner().equals(FilePermissions.currentUser())
        || !PosixFilePermissions.fromString(PARENT_PERMISSIONS)
            .containsAll(attributes.permissions())) {
      throw AsamanException.badFile(
          parent,
          Message.of("cannot build safely in this directory")
              .withCause("it is not private to you (owner: " + attributes.owner().getName() + ")")
              .withHints(
                  Hint.of("ask its owner to delete it"),
                  Hint.of("if you passed `--sandbox none`, remove that option")));
    }
  }
}
