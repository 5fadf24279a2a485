package org.asaman.engine.execution.sandbox;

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
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.RealPath;

/// Has an ordinary user make sandboxes, whoever starts them.
///
/// Root gives up its rights before anything of the sandbox is made. Files that only root can reach
/// are first bound to where that user can reach them too, in a mount namespace of their own.
///
/// @param host what they show
/// @param limits of each of their processes
/// @param root whether this process [is root][#isRoot]
record UnprivilegedSandbox(HostMounts host, Sandbox sandbox, SandboxLimits limits, boolean root) {
  /// The descriptor under which a sandbox finds the filter.
  static final int FILTER = 9;

  /// Root starts each box as another user, from as many below the last ones that there are: nobody
  /// else of the machine, and no other build, may look into its processes.
  private static final int STRANGERS = 10_000;

  /// Beyond it lie numbers that some programs take for negative ones.
  private static final long MOST_USERS = 2_000_000_000;

  private static final long CAP_KILL = 1 << 5;

  /// A pipe belongs to who made it, and a build opens its own again as `/dev/stderr`. Nobody else
  /// has a path to them.
  private static final String SHARE_PIPES =
      "for pipe in /proc/self/fd/[012]; do [ ! -p $pipe ] || chmod a+rw $pipe || :; done\n";

  /// Every system has it, and everyone may enter it.
  private static final Path STAGE = Path.of("/tmp");

  /// Whether this process is root and can become somebody else. In a small user namespace there is
  /// nobody else, and root is an ordinary user.
  static boolean isRoot() {
    return Uncheck.get(() ->
        Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0) && users() > 2 * STRANGERS);
  }

  /// Whether its boxes belong to a user whom this process may not signal.
  boolean cannotEndBuilds() {
    try (Stream<String> facts =
        Files.lines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
      return root
          && sandbox.hasNamespaces()
          && facts
              .filter(line -> line.startsWith("CapEff:"))
              .anyMatch(line ->
                  (Long.parseLong(line.substring("CapEff:".length()).strip(), 16) & CAP_KILL) == 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// How many users and groups this process can become: the number after the last one.
  private static long users() throws IOException {
    return Math.min(
        MOST_USERS,
        Math.min(end(Path.of("/proc/self/uid_map")), end(Path.of("/proc/self/gid_map"))));
  }

  private static long end(Path map) throws IOException {
    return Files.readAllLines(map).stream()
        .map(line -> line.strip().split("\\s+"))
        .mapToLong(range -> Long.parseLong(range[0]) + Long.parseLong(range[2]))
        .max()
        .orElse(0);
  }

  /// The number of a user that nobody else is.
  static long stranger() throws IOException {
    return users() - 2 - ThreadLocalRandom.current().nextInt(STRANGERS);
  }

  /// The words that make root such a user, for good.
  private static List<String> demotion() throws IOException {
    long user = stranger();
    return List.of(
        "setpriv",
        "--no-new-privs",
        "--reuid=" + user,
        "--regid=" + user,
        "--clear-groups",
        "--inh-caps=-all",
        "--bounding-set=-all",
        "--pdeathsig=KILL",
        "--");
  }

  /// The command line that starts a box.
  List<String> commandLine(SandboxSpec box, Path folder) throws IOException {
    Path scratch = FilePermissions.createPublicFolder(folder.resolve("root"));
    HostMounts shown = host.shownTo(box, FilePermissions.createPublicFolder(folder.resolve("system")));
    Path filter = Files.write(folder.resolve("system-calls"), SeccompFilter.filter());
    List<String> line = new ArrayList<>(List.of("setsid", "setpriv", "--pdeathsig=KILL", "--"));
    line.addAll(limits.outside());
    line.addAll(new SimulatedMachine(box.conditions()).words());
    if (!root || !sandbox.hasNamespaces()) {
      List<String> words = sandbox.commandLine(shown, box, scratch, UnaryOperator.identity());
      line.addAll(List.of("sh", "-c", start(filter) + "exec " + UnshareSandbox.quote(words) + "\n"));
      return line;
    }
    Map<Path, Path> staged = new LinkedHashMap<>();
    Map<Path, Boolean> open = new HashMap<>();
    List<String> words = new ArrayList<>(demotion());
    words.addAll(
        sandbox.commandLine(
            shown, box, STAGE.resolve("scratch"), source -> reachable(source, staged, open)));
    line.addAll(List.of("unshare", "--mount", "--propagation", "private", "--", "sh", "-c"));
    line.add(
        start(filter)
            + staging(staged, scratch, folder.resolve("fstab"))
            + "exec "
            + UnshareSandbox.quote(words)
            + "\n");
    return line;
  }

  /// The same sandbox around another system.
  UnprivilegedSandbox showing(HostMounts other) {
    return new UnprivilegedSandbox(other, sandbox, limits, root);
  }

  ChildProcess process(SandboxSpec box, Path folder, String input, Duration limit) throws IOException {
    Map<String, String> environment = Map.of("PATH", Sandbox.TRUSTED_PATH);
    return new ChildProcess(commandLine(box, folder), environment, Path.of("/"), input, limit);
  }

  /// If memory runs out, the kernel ends the processes of a box first.
  private String start(Path filter) {
    return """
    set -eu
    umask 022
    export PATH=%s
    { echo 1000 > /proc/self/oom_score_adj; } 2> /dev/null || :
    exec %d< %s
    """
            .formatted(Sandbox.TRUSTED_PATH, FILTER, UnshareSandbox.quote(filter.toString()))
        + (root ? SHARE_PIPES : "");
  }

  /// Where everyone reaches a file: at its own path, or below a folder that is bound to the stage.
  private static Path reachable(Path source, Map<Path, Path> staged, Map<Path, Boolean> open) {
    Path real = RealPath.of(source);
    for (Path folder = real.getParent(); folder != null; folder = folder.getParent()) {
      if (folder.equals(STAGE) || !open.computeIfAbsent(folder, UnprivilegedSandbox::isOpen)) {
        Path top = folder.resolve(folder.relativize(real).getName(0));
        Path place = staged.computeIfAbsent(top, _ -> STAGE.resolve("" + staged.size()));
        return place.resolve(top.relativize(real));
      }
    }
    return real;
  }

  private static boolean isOpen(Path folder) {
    return ExceptionTranslator.tryRead(() -> Files.getPosixFilePermissions(folder))
        .orElse(Set.of())
        .contains(PosixFilePermission.OTHERS_EXECUTE);
  }

  /// One `mount` makes all binds from a table, because starting it costs more than mounting.
  private static String staging(Map<Path, Path> staged, Path scratch, Path table)
      throws IOException {
    StringBuilder folders = new StringBuilder("mkdir scratch");
    StringBuilder files = new StringBuilder();
    StringBuilder binds = new StringBuilder();
    staged.forEach((source, place) -> {
      Path name = STAGE.relativize(place);
      if (Files.isDirectory(source)) {
        folders.append(" " + name);
      } else {
        files.append(": > " + name + "\n");
      }
      binds.append(field(source) + " " + field(scratch.resolve(name)) + " none rbind 0 0\n");
    });
    Files.writeString(table, binds);
    // Moving halves the list of mounts that bubblewrap reads for each bind. Not every container
    // allows it.
    return "S="
        + UnshareSandbox.quote(scratch.toString())
        + "\nmount -n -t tmpfs -o mode=0755 tmpfs \"$S\"\ncd \"$S\"\n"
        + folders
        + "\n"
        + files
        + "cd /\nmount -n --all --fstab "
        + UnshareSandbox.quote(table.toString())
        + "\nmount -n --move \"$S\" %1$s 2> /dev/null || mount -n --rbind \"$S\" %1$s\n"
            .formatted(STAGE);
  }

  /// A path as fstab(5) spells it.
  private static String field(Path path) {
    return path.toString()
        .replace("\\", "\\134")
        .replace(" ", "\\040")
        .replace("\t", "\\011")
        .replace("\n", "\\012");
  }
}
