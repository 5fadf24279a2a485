package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ExecutionProperties;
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
import java.util.stream.Stream;
import org.asaman.engine.execution.action.ActionResult.OutputFile;
import org.asaman.engine.host.process.ShutdownHook;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.host.files.FileLocks;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FolderListing;

/// The fixed build path on the host itself, for a build without mounts: private, under a lock, gone
/// afterwards. `leftovers.py` removes those of killed runs.
///
/// On Windows it lies in the user's own temporary folder: anyone may write to `C:\tmp`.
record HostBuildDirectory(String place, Path folder, Semaphore turn, FileChannel lock)
    implements AutoCloseable {
  /// Root's builds run as other users, who must get through to their own folders.
  private static final String PASSABLE = "rwx--x--x";

  /// The folder of all ordinary builds.
  private static final String BUILDS = "/tmp/pip-wheel-build/";

  /// How the folders with a random name begin.
  private static final String RANDOM = "/tmp/asaman-box-";

  private static final String MOUNT = "mount it writable, with the option exec";

  /// File locks hold between processes; builds of this one wait for each other here.
  private static final ConcurrentHashMap<Path, Semaphore> TURNS = new ConcurrentHashMap<>();

  /// Waits for the lock of a working directory, then makes it.
  ///
  /// @param place its absolute path, as the action names it
  static HostBuildDirectory enter(String place) throws IOException, InterruptedException {
    Path folder =
        OperatingSystem.isWindows()
            ? Path.of(System.getProperty("java.io.tmpdir"))
                .toRealPath()
                .resolve(place.replaceFirst("^/(tmp/)?", ""))
            : Path.of(place);
    return enter(place, folder);
  }

  /// The same where another user cannot get in the way: the build then runs in a folder with a
  /// random name.
  static HostBuildDirectory enterAnywhere(String place) throws IOException, InterruptedException {
    try {
      return place.startsWith(BUILDS) ? enter(place) : enterPrivate(place);
    } catch (AsamanException | IOException _) {
      return enterPrivate(place);
    }
  }

  static HostBuildDirectory enterPrivate(String place) throws IOException, InterruptedException {
    String name = RANDOM + UUID.randomUUID().toString().substring(0, 8);
    return enter(place, Path.of(name).resolve(Path.of(place).getFileName()));
  }

  /// Whether a random folder stands in for the one in which everybody else builds.
  boolean standsIn() {
    return place.startsWith(BUILDS) && !folder.startsWith(BUILDS);
  }

  private static HostBuildDirectory enter(String place, Path folder) throws IOException, InterruptedException {
    if (folder.startsWith("/tmp") && !Files.isWritable(Path.of("/tmp"))) {
      throw new AsamanException(
          new Problem.SandboxUnavailable("builds run in /tmp, which cannot be written", MOUNT));
    }
    Semaphore turn =
        folder.toString().startsWith(RANDOM)
            ? new Semaphore(1)
            : TURNS.computeIfAbsent(folder, _ -> new Semaphore(1));
    turn.acquire();
    HostBuildDirectory entered;
    try {
      entered = new HostBuildDirectory(place, folder, turn, lock(folder));
    } catch (IOException | InterruptedException | RuntimeException e) {
      turn.release();
      throw e;
    }
    try {
      RecursiveDeleter.delete(folder); // what a killed run left
      NoexecMountCheck.refuse(FilePermissions.createPrivateFolder(folder), "/tmp", MOUNT);
      return entered;
    } catch (IOException | AsamanException e) {
      entered.close();
      throw e;
    }
  }

  /// Waits for the lock file beside the folder. Whoever had it last deletes it with all that is
  /// empty then, so that other users can build too: the lock counts if the file is still there.
  private static FileChannel lock(Path folder) throws IOException, InterruptedException {
    Path file = lockFile(folder);
    while (true) {
      try {
        claim(parent(folder));
        FileChannel lock =
            FileChannel.open(
                file,
                Set.of(
                    StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                FilePermissions.modeAttributes(file, "rw-------"));
        boolean held = false;
        try {
          held = locks(lock, file);
          if (held) {
            return lock;
          }
        } finally {
          if (!held) {
            lock.close();
          }
        }
      } catch (NoSuchFileException _) {
        // Deleted meanwhile, with the folder or alone.
      }
    }
  }

  /// Waits for the lock of an open file. Whether that is still the file of this name shows in its
  /// size, which becomes a random one: numbers of files are used again, and to open it once more
  /// would end the lock.
  static boolean locks(FileChannel open, Path file) throws IOException, InterruptedException {
    var _ = FileLocks.acquire(open);
    requirePrivate(parent(file)); // it may have been deleted meanwhile, and made by somebody else
    int size = ThreadLocalRandom.current().nextInt(1, 1 << 17);
    int _ = open.truncate(0).write(ByteBuffer.allocate(1), size - 1L);
    return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).size()
        == size;
  }

  private static Path parent(Path folder) {
    return Objects.requireNonNull(folder.getParent());
  }

  private static Path lockFile(Path folder) {
    return parent(folder).resolve(folder.getFileName() + ".lock");
  }

  /// The box of a command, with the real folder in place of the action's.
  SandboxSpec box(List<String> arguments, Map<String, String> environment, ExecutionProperties conditions)
      throws IOException {
    SortedMap<String, String> variables = new TreeMap<>();
    environment.forEach((name, value) -> variables.put(name, moved(value)));
    // Only the folder can be written, whereas a sandbox with mounts has a whole /tmp.
    Stream.of("HOME", "TMPDIR")
        .forEach(name ->
            variables.computeIfPresent(
                name,
                (_, value) ->
                    value.startsWith("/tmp/") && !value.startsWith(folder.toString())
                        ? folder + value
                        : value));
    if (OperatingSystem.isWindows()) {
      // The names under which Windows has the same settings.
      Map.of("USERPROFILE", "HOME", "TEMP", "TMPDIR", "TMP", "TMPDIR", "USERNAME", "USER")
          .forEach((name, usual) -> variables.computeIfAbsent(name, _ -> variables.get(usual)));
      variables.put("PYTHONUTF8", "1");
    }
    Path cargo = folder.resolve(".cargo/config.toml");
    if (Files.isRegularFile(cargo)) {
      Files.writeString(cargo, moved(Files.readString(cargo)));
    }
    return SandboxSpec.of(
        folder.toString(), variables, arguments.stream().map(this::moved).toList(), conditions);
  }

  /// The process of a box without any sandbox.
  ProcessBuilder processBuilder(SandboxSpec box) {
    List<String> command = new ArrayList<>(box.arguments());
    if (!command.getFirst().matches("(?s).*[/\\\\].*")) {
      ExecutableSearchPath.of(box.environment())
          .find(command.getFirst())
          .ifPresent(program -> command.set(0, program.toString()));
    }
    return OperatingSystem.current().newProcessBuilder(command, box.environment()).directory(folder.toFile());
  }

  /// The text with the real folder in place of the action's.
  private String moved(String text) {
    return Pattern.compile(Pattern.quote(place) + "([\\w./-]*)")
        .matcher(text)
        .replaceAll(path ->
            Matcher.quoteReplacement(folder + path.group(1).replace('/', File.separatorChar)));
  }

  /// Stores the regular files that lie directly in the output folder, unless they are too large.
  Optional<List<OutputFile>> outputs(String output, long mostBytes, CacheStore store)
      throws IOException {
    if (!Files.isDirectory(folder.resolve(output), LinkOption.NOFOLLOW_LINKS)) {
      return Optional.of(List.of());
    }
    List<Path> files =
        FolderListing.listUntracked(folder.resolve(output)).stream()
            .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
            .toList();
    if (files.stream().mapToLong(file -> file.toFile().length()).sum() > mostBytes) {
      return Optional.empty();
    }
    List<OutputFile> outputs = new ArrayList<>();
    for (Path file : files) {
      outputs.add(
          new OutputFile(
              output + "/" + file.getFileName(),
              store.putFile(file),
              FilePermissions.isExecutable(file)));
    }
    return Optional.of(outputs);
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      RecursiveDeleter.delete(folder);
      // On Windows the parent is the user's own, and cannot be deleted while another build uses it.
      if (!OperatingSystem.isWindows()) {
        Files.deleteIfExists(lockFile(folder));
        Files.deleteIfExists(parent(folder));
      }
    } catch (DirectoryNotEmptyException _) {
      // Another build of this user's is under way.
    } finally {
      turn.release();
    }
  }

  /// Closes beside the next build: to delete a folder, some disks need as long as a small build.
  void closeSoon() throws IOException {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    ShutdownHook waiting;
    try {
      waiting = new ShutdownHook(closed::join);
    } catch (CancellationException _) {
      close();
      return;
    }
    Thread.ofPlatform()
        .start(() -> {
          try (waiting) {
            close();
          } catch (IOException _) {
            // What resists stays, as after a killed run.
          } finally {
            closed.complete(null);
          }
        });
  }

  /// Takes the folder of all builds, or finds it taken by this very user before.
  private static void claim(Path parent) throws IOException {
    try {
      FilePermissions.set(FilePermissions.createPrivateFolder(parent), PASSABLE);
    } catch (FileAlreadyExistsException _) {
      requirePrivate(parent);
    }
  }

  private static void requirePrivate(Path parent) throws IOException {
    if (OperatingSystem.isWindows()) {
      return;
    }
    PosixFileAttributes there =
        Files.readAttributes(parent, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!there.isDirectory()
        || !there.owner().equals(FilePermissions.currentUser())
        || !PosixFilePermissions.fromString(PASSABLE).containsAll(there.permissions())) {
      throw AsamanException.badFile(
          parent,
          "is another user's or open to others (owner " + there.owner().getName() + ")",
          "build in a sandbox: leave out --sandbox none");
    }
  }
}
