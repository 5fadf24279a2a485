package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.process.ProgramRunner.Mount;

/// Runs programs inside a separate root file system (rootfs), such as a container image. Each
/// program gets its own sandbox, and cannot see the host's operating system.
public record RootfsProgramRunner(
    DiskCacheStore store, RootfsDirectory rootfs, SandboxLauncher launcher)
    implements ProgramRunner {
  /// Programs that the rootfs must contain, because the sandbox uses them to apply limits, start
  /// the command and return its output files.
  private static final List<String> REQUIRED_PROGRAMS = List.of("sh", "env", "tar", "cp");

  private static final Hint BROKEN_ROOTFS_HINT =
      Hint.of("check that coreutils and tar work in this image");

  /// The fix for a build lock whose conda packages are incomplete or no longer available.
  public static final Hint UPGRADE_LOCK_HINT =
      SyncedProjectHints.syncOrLock("to update the build lock, run", "--upgrade");

  /// Host files that are shared with a sandboxed program appear below this directory.
  private static final String SHARED_PATH_PREFIX = "/tmp/shown/";

  /// The path in the sandbox where host directories are mounted read-only. The sandboxed program
  /// works on copies of these directories, so it never writes to the host.
  private static final String ORIGINALS_PREFIX = "/tmp/given/";

  /// The name of the file that captures a program's standard output inside the sandbox.
  private static final String STDOUT_FILE = "printed";

  /// A shell script that runs a program on copies of host directories, so that the sandbox needs no
  /// write access to the host. Afterwards, the script sends a tar archive to asaman through stdout.
  /// The archive holds the modified copies and the text that the program printed.
  private static final String RUN_ON_COPIES_SCRIPT =
      """
      folders=$1
      shift
      mkdir -p %1$s %2$s && cp -R -P %1$s. %2$s || exit
      env "$@" > %2$s%3$s
      code=$?
      tar -C %2$s -cf - %3$s $folders || exit
      exit $code
      """
          .formatted(ORIGINALS_PREFIX, SHARED_PATH_PREFIX, STDOUT_FILE);

  private static final Duration CLOCK_PROBE_TIMEOUT = Duration.ofSeconds(30);

  /// Creates a runner for programs in `rootfs`. If `kind` is `AUTO`, uses the strongest sandbox
  /// that works on this machine.
  ///
  /// @param displayName names the rootfs in error messages
  public static RootfsProgramRunner create(
      DiskCacheStore store,
      RootfsDirectory rootfs,
      String displayName,
      SandboxKind kind,
      Map<String, String> environment) {
    requirePrograms(
        rootfs, displayName, Hint.of("install a shell, coreutils and tar in this image"));
    SandboxSelector selector =
        SandboxSelector.forRootfs(store, prepareMounts(store, rootfs), environment);
    try {
      return new RootfsProgramRunner(store, rootfs, selector.selectSandbox(kind));
    } catch (AsamanException e) {
      if (!readElfMachine(rootfs.findProgram("sh").orElseThrow())
          .equals(readElfMachine(Path.of("/proc/self/exe")))) {
        throw AsamanException.badFile(
            displayName,
            "the image is for a different CPU architecture than this machine's "
                + System.getProperty("os.arch"),
            Hint.of("pass an image for this machine with `--root`"));
      }
      throw e.problem() instanceof Problem.SandboxUnavailable(Message message, _)
          ? new AsamanException(
              new Problem.SandboxUnavailable(
                  message.at(displayName).withoutHints().withHints(BROKEN_ROOTFS_HINT),
                  /* optional= */ false),
              e)
          : e;
    }
  }

  private static void requirePrograms(RootfsDirectory rootfs, String displayName, Hint... hints) {
    for (String program : REQUIRED_PROGRAMS) {
      if (rootfs.findProgram(program).isEmpty()) {
        throw AsamanException.badFile(
            displayName,
            "the program `" + program + "` is missing, and every build needs it",
            hints);
      }
    }
  }

  /// Creates a runner for a `--hermetic` build, whose root file system consists of pinned conda
  /// packages. This runner also works without bubblewrap.
  public static RootfsProgramRunner createHermetic(
      DiskCacheStore store,
      RootfsDirectory rootfs,
      SandboxKind kind,
      Map<String, String> environment) {
    requirePrograms(rootfs, "the locked toolchain", UPGRADE_LOCK_HINT);
    SandboxSelector selector =
        SandboxSelector.forRootfs(store, prepareMounts(store, rootfs), environment);
    return new RootfsProgramRunner(
        store, rootfs, selector.selectSandbox(kind, Sandbox::forHermeticRootfs));
  }

  /// Returns a copy that runs programs in `newRootfs`, with the same kind of sandbox.
  ///
  /// Do not use this to switch between a container image (`--root`) and a conda rootfs
  /// (`--hermetic`). They need differently configured sandboxes.
  public RootfsProgramRunner withRootfs(RootfsDirectory newRootfs) {
    return newRootfs.equals(rootfs)
        ? this
        : new RootfsProgramRunner(
            store, newRootfs, launcher.withMounts(prepareMounts(store, newRootfs)));
  }

  private static SandboxSystemMounts prepareMounts(DiskCacheStore store, RootfsDirectory rootfs) {
    Path folder = store.createTempFolder("etc");
    try {
      return SandboxSystemMounts.forRootfs(folder.resolve("etc"), rootfs);
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder, "failed to prepare the build sandbox", e, DiskCacheStore.ioErrorHints());
    }
  }

  /// Returns the CPU architecture field (`e_machine`) of a program's ELF header in hex, or an empty
  /// string for a script.
  private static String readElfMachine(Path program) {
    try (InputStream in = Files.newInputStream(program)) {
      byte[] header = in.readNBytes(20);
      boolean isElf = header.length == 20 && header[0] == 0x7f && header[1] == 'E';
      return isElf ? HexFormat.of().formatHex(header, 18, 20) : "";
    } catch (IOException _) {
      return ""; // Do not throw: the caller is already reporting a more useful error.
    }
  }

  /// Tests the fake clock by running `date` under libfaketime in this root file system. Returns the
  /// reason for a failure, or empty on success.
  public Optional<String> fakeClockUnavailableReason() {
    Optional<String> reason =
        LibfaketimeLocator.unavailableReason()
            .filter(_ -> LibfaketimeLocator.findInRootfs(rootfs).isEmpty());
    if (reason.isPresent()) {
      return reason;
    }
    try {
      ChildProcess.ProcessResult result =
          run(
              new ChildProcess(
                  List.of("date", "+%s"), Map.of(), Path.of("/"), "", CLOCK_PROBE_TIMEOUT),
              List.of(),
              SandboxExecutionSettings.DEFAULT.with(SandboxExecutionSettings.CLOCK, "+400d"));
      String minTimestamp = "" + Instant.now().plus(Duration.ofDays(399)).getEpochSecond();
      String reportedTimestamp = result.stdout().strip();
      boolean isClockShifted =
          reportedTimestamp.length() == minTimestamp.length()
              && reportedTimestamp.compareTo(minTimestamp) > 0;
      return isClockShifted
          ? Optional.empty()
          : Optional.of("this machine's libfaketime does not run in the build's root file system");
    } catch (IOException | TimeoutException e) {
      return Optional.of("failed to run `date` in the build's root file system: " + e.getMessage());
    }
  }

  @Override
  public ChildProcess.ProcessResult run(ChildProcess process, List<Mount> sharedPaths)
      throws IOException, TimeoutException {
    return run(process, sharedPaths, SandboxExecutionSettings.DEFAULT);
  }

  private ChildProcess.ProcessResult run(
      ChildProcess process, List<Mount> sharedPaths, SandboxExecutionSettings settings)
      throws IOException, TimeoutException {
    List<Path> writablePaths =
        sharedPaths.stream().filter(Mount::writable).map(Mount::path).toList();
    try (ScratchFolder scratch = store.createScratchFolder("box")) {
      List<BindMount> binds = new ArrayList<>();
      for (Mount sharedPath : sharedPaths) {
        if (Files.isDirectory(sharedPath.path())) {
          // If asaman is root, the program runs as another user, who must be able to enter this
          // directory.
          FilePermissions.makeTraversable(sharedPath.path());
        }
        binds.add(
            new BindMount(
                sharedPath.path(),
                (sharedPath.writable() ? ORIGINALS_PREFIX : SHARED_PATH_PREFIX)
                    + mountName(sharedPath.path())));
      }
      SandboxSpec spec =
          SandboxSpec.of(
              "/tmp/work",
              binds,
              new TreeMap<>(process.environment()),
              writablePaths.isEmpty()
                  ? process.command()
                  : wrapToRunOnCopies(process.command(), writablePaths),
              settings);
      ChildProcess sandboxedProcess =
          launcher.createProcess(spec, scratch.path(), process.input(), process.timeout());
      Predicate<Process> exceedsLimits = launcher.limits()::areExceededBy;
      if (writablePaths.isEmpty()) {
        return sandboxedProcess.run(ChildProcess::readTruncated, exceedsLimits);
      }
      Path outputDirectory = FilePermissions.createPublicFolder(scratch.resolve("changed"));
      ChildProcess.ProcessResult result =
          sandboxedProcess.run(archive -> extractOutput(archive, outputDirectory), exceedsLimits);
      for (Path path : writablePaths) {
        Path modifiedCopy = outputDirectory.resolve(mountName(path));
        // The sandboxed program worked on a copy of the directory. Replace the original with that
        // copy, unless the program deleted the copy or turned it into a symlink.
        if (Files.isDirectory(modifiedCopy, LinkOption.NOFOLLOW_LINKS)) {
          store.deleteTempFolder(path);
          Files.move(modifiedCopy, path);
        }
      }
      return result;
    }
  }

  private static List<String> wrapToRunOnCopies(List<String> command, List<Path> folders) {
    String names =
        folders.stream().map(RootfsProgramRunner::mountName).collect(Collectors.joining(" "));
    List<String> arguments =
        new ArrayList<>(List.of("sh", "-c", RUN_ON_COPIES_SCRIPT, "sh", names));
    arguments.addAll(command);
    return arguments;
  }

  /// Extracts a tar archive with the output files of a sandboxed program. Returns the program's
  /// stdout, which is one of those files. Returns an empty string if the program never started.
  private static String extractOutput(InputStream archive, Path folder) throws IOException {
    PushbackInputStream in = new PushbackInputStream(archive);
    int firstByte = in.read();
    if (firstByte < 0) {
      return "";
    }
    in.unread(firstByte);
    ArchiveExtractor extractor = new ArchiveExtractor(new ExtractionDirectory(folder));
    RootfsArchiveReader.readTarStream(
        in, "the output of a sandboxed program", RootfsArchiveReader.LIMITS, extractor);
    try (InputStream stdout =
        Files.newInputStream(folder.resolve(STDOUT_FILE), LinkOption.NOFOLLOW_LINKS)) {
      return ChildProcess.readTruncated(stdout);
    }
  }

  @Override
  public Path toGuestPath(Path hostPath) {
    return Path.of(SHARED_PATH_PREFIX + mountName(hostPath));
  }

  private static String mountName(Path hostPath) {
    return Digest.ofUtf8(hostPath.toString()).hash().substring(0, 16);
  }

  @Override
  public Path toHostPath(Path sandboxPath) {
    return rootfs.resolve(sandboxPath.toString());
  }

  @Override
  public Map<String, String> environment(Map<String, String> callerEnvironment) {
    SortedMap<String, String> variables = rootfs.readEnvironment();
    variables.putIfAbsent("PATH", RootfsDirectory.DEFAULT_PATH);
    variables.put("HOME", "/tmp");
    return variables;
  }

  @Override
  public String fingerprint() {
    return "root " + rootfs.digest();
  }
}
