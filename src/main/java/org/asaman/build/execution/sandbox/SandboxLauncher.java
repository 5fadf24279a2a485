package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.process.ChildProcess;

/// Launches a [Sandbox] as an unprivileged user, even if asaman runs as root.
///
/// Root privileges are dropped before the sandbox is set up. The unprivileged user cannot reach
/// some inputs, such as a cache under `/root`. These inputs are first bind-mounted under `/tmp`, in
/// a private mount namespace.
record SandboxLauncher(
    SandboxSystemMounts systemMounts,
    Sandbox sandbox,
    SandboxLimits limits,
    boolean startedAsRoot) {
  /// The file descriptor from which a sandbox reads the seccomp filter.
  static final int SECCOMP_FD = 9;

  /// The number of UIDs to choose from. If asaman is root, each build runs under a random UID, so
  /// that no other user or build can inspect its processes.
  private static final int UID_POOL_SIZE = 10_000;

  /// The upper limit for a build's random UID. It is below 2^31, because some programs treat larger
  /// UIDs as negative.
  private static final long MAX_UID = 2_000_000_000;

  private static final long CAP_KILL = 1 << 5;

  /// A shell snippet that lets an unprivileged build open `/dev/stdin`, `/dev/stdout` and
  /// `/dev/stderr`. These pipes belong to root, so the snippet runs `chmod a+rw` on them. This is
  /// safe: the pipes are reached through this process's `/proc/PID/fd`, which other users cannot
  /// access.
  private static final String SHARE_PIPES_SCRIPT =
      "for pipe in /proc/self/fd/[012]; do [ ! -p $pipe ] || chmod a+rw $pipe || :; done\n";

  /// Build inputs in private folders such as `/root` are bind-mounted here, so that the
  /// unprivileged build user can reach them. `/tmp` is used because it exists on every system, and
  /// every user can enter it.
  private static final Path STAGING_DIRECTORY = Path.of("/tmp");

  /// Returns true if this process is root and can run builds as other users. Being root is not
  /// enough, because a container may provide too few UIDs.
  static boolean canSwitchUser() {
    return Uncheck.get(() ->
        Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)
            && readIdLimit() > 2 * UID_POOL_SIZE);
  }

  /// Returns true if asaman lacks permission to kill its builds. When asaman runs as root, builds
  /// run as another user, and killing them requires the CAP_KILL capability.
  boolean cannotKillBuilds() {
    try (Stream<String> statusLines =
        Files.lines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
      return startedAsRoot
          && sandbox.hasNamespaces()
          && statusLines
              .filter(line -> line.startsWith("CapEff:"))
              .anyMatch(line ->
                  (Long.parseLong(line.substring("CapEff:".length()).strip(), 16) & CAP_KILL) == 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the exclusive upper bound of the UIDs and GIDs that this process can switch to.
  private static long readIdLimit() throws IOException {
    return Math.min(
        MAX_UID,
        Math.min(
            readIdMapEnd(Path.of("/proc/self/uid_map")),
            readIdMapEnd(Path.of("/proc/self/gid_map"))));
  }

  private static long readIdMapEnd(Path idMapFile) throws IOException {
    return Files.readAllLines(idMapFile).stream()
        .map(line -> line.strip().split("\\s+"))
        .mapToLong(range -> Long.parseLong(range[0]) + Long.parseLong(range[2]))
        .max()
        .orElse(0);
  }

  /// Returns a random UID from the top of the allowed range. Such a high UID is unlikely to belong
  /// to a real user.
  static long randomUnusedUid() throws IOException {
    return readIdLimit() - 2 - ThreadLocalRandom.current().nextInt(UID_POOL_SIZE);
  }

  /// Returns a command prefix that permanently switches from root to a random unprivileged user.
  private static List<String> dropPrivilegesPrefix() throws IOException {
    long uid = randomUnusedUid();
    return List.of(
        "setpriv",
        "--no-new-privs",
        "--reuid=" + uid,
        "--regid=" + uid,
        "--clear-groups",
        "--inh-caps=-all",
        "--bounding-set=-all",
        "--pdeathsig=KILL",
        "--");
  }

  /// Returns the full command line that launches `spec`. Writes helper files, such as the seccomp
  /// filter, into `folder`.
  List<String> commandLine(SandboxSpec spec, Path folder) throws IOException {
    Path scratch = FilePermissions.createPublicFolder(sandboxScratch(folder));
    SandboxSystemMounts mounts =
        systemMounts.forSandbox(spec, FilePermissions.createPublicFolder(folder.resolve("system")));
    Path filterFile =
        Files.write(folder.resolve("system-calls"), SeccompFilter.compileForSandbox());
    List<String> command = new ArrayList<>(List.of("setsid", "setpriv", "--pdeathsig=KILL", "--"));
    command.addAll(limits.prlimitPrefix());
    command.addAll(new SandboxSystemInfoFaker(spec.settings()).commandPrefix());
    if (!startedAsRoot || !sandbox.hasNamespaces()) {
      List<String> sandboxCommand =
          sandbox.commandLine(mounts, spec, scratch, UnaryOperator.identity());
      command.addAll(
          List.of(
              "sh",
              "-c",
              scriptPreamble(filterFile) + "exec " + UnshareSandbox.quote(sandboxCommand) + "\n"));
      return command;
    }
    Map<Path, Path> stagedPaths = new LinkedHashMap<>();
    Map<Path, Boolean> traversableCache = new HashMap<>();
    List<String> sandboxCommand = new ArrayList<>(dropPrivilegesPrefix());
    sandboxCommand.addAll(
        sandbox.commandLine(
            mounts,
            spec,
            STAGING_DIRECTORY.resolve("scratch"),
            source -> toAccessiblePath(source, stagedPaths, traversableCache)));
    command.addAll(List.of("unshare", "--mount", "--propagation", "private", "--", "sh", "-c"));
    command.add(
        scriptPreamble(filterFile)
            + prepareStagingScript(stagedPaths, scratch, folder.resolve("fstab"))
            + "exec "
            + UnshareSandbox.quote(sandboxCommand)
            + "\n");
    return command;
  }

  private static Path sandboxScratch(Path folder) {
    return folder.resolve("root");
  }

  /// Returns [Sandbox#emulatedRoot] for the `folder` that was passed to [#commandLine].
  Optional<Path> emulatedRoot(Path folder) {
    return sandbox.emulatedRoot(sandboxScratch(folder));
  }

  SandboxLauncher withMounts(SandboxSystemMounts mounts) {
    return new SandboxLauncher(mounts, sandbox, limits, startedAsRoot);
  }

  ChildProcess createProcess(SandboxSpec spec, Path folder, String stdin, Duration timeout)
      throws IOException {
    Map<String, String> environment = Map.of("PATH", Sandbox.TRUSTED_PATH);
    return new ChildProcess(commandLine(spec, folder), environment, Path.of("/"), stdin, timeout);
  }

  /// Returns the start of the launch script. It opens the seccomp filter, and makes the sandbox's
  /// processes the first victims of the OOM killer.
  private String scriptPreamble(Path filterFile) {
    return """
    set -eu
    umask 022
    export PATH=%s
    { echo 1000 > /proc/self/oom_score_adj; } 2> /dev/null || :
    exec %d< %s
    """
            .formatted(
                Sandbox.TRUSTED_PATH, SECCOMP_FD, UnshareSandbox.quote(filterFile.toString()))
        + (startedAsRoot ? SHARE_PIPES_SCRIPT : "");
  }

  /// Returns a path at which any user can access `source`.
  ///
  /// For a file in a private directory such as `/root`, adds a bind mount to `stagedPaths` and
  /// returns the path inside that mount.
  ///
  /// The mount points are in a new tmpfs that covers `/tmp`. A file in the original `/tmp` would be
  /// hidden, so it gets a bind mount too.
  private static Path toAccessiblePath(
      Path source, Map<Path, Path> stagedPaths, Map<Path, Boolean> traversableCache) {
    Path realPath = PathCanonicalizer.of(source);
    for (Path folder = realPath.getParent(); folder != null; folder = folder.getParent()) {
      if (folder.equals(STAGING_DIRECTORY)
          || !traversableCache.computeIfAbsent(folder, SandboxLauncher::isWorldTraversable)) {
        Path mountSource = folder.resolve(folder.relativize(realPath).getName(0));
        Path mountPoint =
            stagedPaths.computeIfAbsent(
                mountSource, _ -> STAGING_DIRECTORY.resolve("" + stagedPaths.size()));
        return mountPoint.resolve(mountSource.relativize(realPath));
      }
    }
    return realPath;
  }

  private static boolean isWorldTraversable(Path folder) {
    return ExceptionTranslator.tryRead(() -> Files.getPosixFilePermissions(folder))
        .orElse(Set.of())
        .contains(PosixFilePermission.OTHERS_EXECUTE);
  }

  /// Writes an fstab file with a bind mount for each of the given paths, and returns a shell script
  /// that mounts them. One `mount --all` is faster than running `mount` for each path.
  private static String prepareStagingScript(Map<Path, Path> stagedPaths, Path scratch, Path fstab)
      throws IOException {
    StringBuilder mkdirCommand = new StringBuilder("mkdir scratch");
    StringBuilder createFileCommands = new StringBuilder();
    StringBuilder fstabEntries = new StringBuilder();
    stagedPaths.forEach((source, mountPoint) -> {
      Path name = STAGING_DIRECTORY.relativize(mountPoint);
      if (Files.isDirectory(source)) {
        mkdirCommand.append(" " + name);
      } else {
        createFileCommands.append(": > " + name + "\n");
      }
      fstabEntries.append(
          escapeForFstab(source)
              + " "
              + escapeForFstab(scratch.resolve(name))
              + " none rbind 0 0\n");
    });
    Files.writeString(fstab, fstabEntries);
    // Try `mount --move` first, because `--rbind` duplicates every mount and so slows bubblewrap
    // down. Fall back to `--rbind` in containers that forbid moving mounts.
    return "S="
        + UnshareSandbox.quote(scratch.toString())
        + "\nmount -n -t tmpfs -o mode=0755 tmpfs \"$S\"\ncd \"$S\"\n"
        + mkdirCommand
        + "\n"
        + createFileCommands
        + "cd /\nmount -n --all --fstab "
        + UnshareSandbox.quote(fstab.toString())
        + "\nmount -n --move \"$S\" %1$s 2> /dev/null || mount -n --rbind \"$S\" %1$s\n"
            .formatted(STAGING_DIRECTORY);
  }

  /// Escapes a path for use as a field in fstab(5).
  private static String escapeForFstab(Path path) {
    return path.toString()
        .replace("\\", "\\134")
        .replace(" ", "\\040")
        .replace("\t", "\\011")
        .replace("\n", "\\012");
  }
}
