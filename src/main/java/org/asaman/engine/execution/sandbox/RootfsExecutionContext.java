package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ExecutionProperties;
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
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.host.process.ExecutionContext.Mount;
import org.asaman.engine.host.files.ConfinedDirectory;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// A root file system as the place where builds and their tools run: each of them in a box that
/// shows the root and nothing of this machine.
///
/// @param sandbox what makes the boxes
public record RootfsExecutionContext(CacheStore store, RootfsDirectory root, UnprivilegedSandbox sandbox) implements ExecutionContext {
  /// What runs a command within its limits and sends out its files, so that it has to be in the
  /// root.
  private static final List<String> PROGRAMS = List.of("sh", "env", "tar", "cp");

  private static final String HINT = "check that coreutils and tar work in it";

  /// Where a program sees what it is shown.
  private static final String SHOWN = "/tmp/shown/";

  /// Where it finds what it may change, to copy from.
  private static final String GIVEN = "/tmp/given/";

  /// What a program prints, as a file beside the folders that it may change.
  private static final String PRINTED = "printed";

  /// Runs a program on copies of the folders that it may change, and sends them out with what it
  /// printed.
  private static final String RUN =
      """
      folders=$1
      shift
      mkdir -p %1$s %2$s && cp -R -P %1$s. %2$s || exit
      env "$@" > %2$s%3$s
      code=$?
      tar -C %2$s -cf - %3$s $folders || exit
      exit $code
      """
          .formatted(GIVEN, SHOWN, PRINTED);

  private static final Duration LIMIT = Duration.ofSeconds(30);

  /// Prepares boxes with the root, in the strongest sandbox that `choice` allows and this machine
  /// has.
  ///
  /// @param name what the user calls the root, for messages
  public static RootfsExecutionContext start(
      CacheStore store,
      RootfsDirectory root,
      String name,
      SandboxKind choice,
      Map<String, String> environment) {
    requirePrograms(root, name, "install coreutils and tar in it");
    SandboxProbe probe = SandboxProbe.forRoot(store, shown(store, root), environment);
    try {
      return new RootfsExecutionContext(store, root, probe.choose(choice));
    } catch (AsamanException e) {
      if (!machine(root.program("sh").orElseThrow()).equals(machine(Path.of("/proc/self/exe")))) {
        throw AsamanException.badFile(
            name, "is for a different processor", "pass an image for this machine with --root");
      }
      throw e.problem() instanceof Problem.SandboxUnavailable(String what, _, _)
          ? new AsamanException(new Problem.SandboxUnavailable(name + ": " + what, HINT), e)
          : e;
    }
  }

  private static void requirePrograms(RootfsDirectory root, String name, String hint) {
    for (String program : PROGRAMS) {
      if (root.program(program).isEmpty()) {
        throw AsamanException.badFile(
            name, "has no program " + program + ", which every build needs", hint);
      }
    }
  }

  /// The same for a root of pinned packages, which every sandbox can show.
  public static RootfsExecutionContext startPinned(
      CacheStore store, RootfsDirectory root, SandboxKind choice, Map<String, String> environment) {
    requirePrograms(root, "the hermetic lock", "renew it with asaman lock --upgrade");
    SandboxProbe probe = SandboxProbe.forRoot(store, shown(store, root), environment);
    return new RootfsExecutionContext(store, root, probe.choose(choice, Sandbox::forPinnedRoot));
  }

  /// Another root of the same kind, in the same sandbox.
  public RootfsExecutionContext with(RootfsDirectory other) {
    return other.equals(root)
        ? this
        : new RootfsExecutionContext(store, other, sandbox.showing(shown(store, other)));
  }

  private static HostMounts shown(CacheStore store, RootfsDirectory root) {
    Path folder = store.createTempFolder("etc");
    try {
      return HostMounts.ofRoot(folder.resolve("etc"), root);
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot prepare the sandbox", e, "");
    }
  }

  /// The kind of machine that a program is for, as its ELF header tells; empty for a script.
  private static String machine(Path program) {
    try (InputStream in = Files.newInputStream(program)) {
      byte[] header = in.readNBytes(20);
      boolean elf = header.length == 20 && header[0] == 0x7f && header[1] == 'E';
      return elf ? HexFormat.of().formatHex(header, 18, 20) : "";
    } catch (IOException _) {
      return ""; // then whatever failed before tells more
    }
  }

  /// Why boxes with the root cannot have another clock: its own libfaketime or this machine's is
  /// tried.
  public Optional<String> noClock() {
    Optional<String> missing = Libfaketime.missing().filter(_ -> Libfaketime.in(root).isEmpty());
    if (missing.isPresent()) {
      return missing;
    }
    try {
      ChildProcess.ProcessResult ended =
          run(
              new ChildProcess(List.of("date", "+%s"), Map.of(), Path.of("/"), "", LIMIT),
              List.of(),
              ExecutionProperties.USUAL.with(ExecutionProperties.CLOCK, "+400d"));
      String later = "" + Instant.now().plus(Duration.ofDays(399)).getEpochSecond();
      String told = ended.stdout().strip();
      boolean works = told.length() == later.length() && told.compareTo(later) > 0;
      return works
          ? Optional.empty()
          : Optional.of("this machine's libfaketime does not run in the root");
    } catch (IOException | TimeoutException e) {
      return Optional.of("the root's clock cannot be asked (" + e.getMessage() + ")");
    }
  }

  @Override
  public ChildProcess.ProcessResult run(ChildProcess process, List<Mount> shown)
      throws IOException, TimeoutException {
    return run(process, shown, ExecutionProperties.USUAL);
  }

  private ChildProcess.ProcessResult run(ChildProcess process, List<Mount> shown, ExecutionProperties conditions)
      throws IOException, TimeoutException {
    List<Path> writable = shown.stream().filter(Mount::writable).map(Mount::path).toList();
    try (ScratchFolder folder = store.createScratchFolder("box")) {
      List<Bind> binds = new ArrayList<>();
      for (Mount one : shown) {
        if (Files.isDirectory(one.path())) {
          FilePermissions.makeTraversable(one.path()); // the user of a box is another where root starts it
        }
        binds.add(new Bind(one.path(), (one.writable() ? GIVEN : SHOWN) + name(one.path())));
      }
      SandboxSpec box =
          SandboxSpec.of(
                  "/tmp/work",
                  new TreeMap<>(process.environment()),
                  writable.isEmpty() ? process.command() : onCopies(process.command(), writable),
                  conditions)
              .withSystem(binds);
      ChildProcess sandboxed =
          sandbox.process(box, folder.path(), process.input(), process.timeout());
      Predicate<Process> usesTooMuch = sandbox.limits()::areExceededBy;
      if (writable.isEmpty()) {
        return sandboxed.run(ChildProcess::readTruncated, usesTooMuch);
      }
      Path changed = FilePermissions.createPublicFolder(folder.resolve("changed"));
      ChildProcess.ProcessResult ended = sandboxed.run(archive -> unpack(archive, changed), usesTooMuch);
      for (Path path : writable) {
        Path sent = changed.resolve(name(path));
        if (Files.isDirectory(sent, LinkOption.NOFOLLOW_LINKS)) { // else it stays as it was
          store.discard(path);
          Files.move(sent, path);
        }
      }
      return ended;
    }
  }

  private static List<String> onCopies(List<String> command, List<Path> folders) {
    String names = folders.stream().map(RootfsExecutionContext::name).collect(Collectors.joining(" "));
    List<String> words = new ArrayList<>(List.of("sh", "-c", RUN, "sh", names));
    words.addAll(command);
    return words;
  }

  /// Unpacks what a program sent, and gives what it printed; a sandbox that did not start it sends
  /// nothing.
  private static String unpack(InputStream archive, Path folder) throws IOException {
    PushbackInputStream sent = new PushbackInputStream(archive);
    int first = sent.read();
    if (first < 0) {
      return "";
    }
    sent.unread(first);
    ArchiveExtractor writer = new ArchiveExtractor(new ConfinedDirectory(folder));
    RootfsArchiveReader.readTarStream(sent, "what a program of the root made", RootfsArchiveReader.LIMITS, writer);
    try (InputStream printed =
        Files.newInputStream(folder.resolve(PRINTED), LinkOption.NOFOLLOW_LINKS)) {
      return ChildProcess.readTruncated(printed);
    }
  }

  @Override
  public Path toGuestPath(Path shown) {
    return Path.of(SHOWN + name(shown));
  }

  private static String name(Path shown) {
    return Digest.ofUtf8(shown.toString()).hash().substring(0, 16);
  }

  @Override
  public Path toHostPath(Path seen) {
    return root.at(seen.toString());
  }

  @Override
  public Map<String, String> environment(Map<String, String> caller) {
    SortedMap<String, String> variables = root.variables();
    variables.putIfAbsent("PATH", RootfsDirectory.PATH);
    variables.put("HOME", "/tmp");
    return variables;
  }

  @Override
  public String fingerprint() {
    return "root " + root.digest();
  }
}
