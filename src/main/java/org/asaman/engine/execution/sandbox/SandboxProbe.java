package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ExecutionProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Finds the strongest form of the sandbox that works here, by starting each until one does.
///
/// @param trusted whether the programs of the box's system may close the sandbox
record SandboxProbe(
    CacheStore store,
    HostMounts host,
    boolean trusted,
    SandboxLimits limits,
    Map<String, String> environment) {
  private static final String INSTALL = "install bubblewrap 0.7 or later";

  /// Bubblewrap can limit the size of a sandbox's files since 0.7.
  private static final Pattern TOO_OLD = Pattern.compile("bubblewrap 0\\.[0-6]\\.\\d+");

  private static final String NO_KILL = "root lacks CAP_KILL, so it could not end a build";
  private static final String PLACE = "/tmp/probe";
  private static final Duration LIMIT = Duration.ofSeconds(20);

  UnprivilegedSandbox choose(SandboxKind choice) {
    return choose(choice, UnaryOperator.identity());
  }

  /// @param adapted gives the form of each sandbox that is tried
  UnprivilegedSandbox choose(SandboxKind choice, UnaryOperator<Sandbox> adapted) {
    if (OperatingSystem.current() != OperatingSystem.LINUX) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              "there is no sandbox on " + OperatingSystem.current(),
              "pass --sandbox none to build without protection, or build on Linux"));
    }
    List<Sandbox> forms =
        choice.sandboxes(environment, limits, store.createTempFolder("sandbox")).stream()
            .map(adapted)
            .filter(form -> trusted || !form.trustsSystem())
            .toList();
    if (forms.isEmpty() && !trusted) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              "--root works only with bubblewrap", INSTALL + ", and leave out --sandbox"));
    }
    Set<String> failures = new LinkedHashSet<>();
    for (Sandbox form : forms) {
      form.prepare();
      UnprivilegedSandbox sandbox = new UnprivilegedSandbox(host, form, limits, UnprivilegedSandbox.isRoot());
      Optional<String> failure = failure(sandbox);
      if (failure.isEmpty()) {
        return sandbox;
      }
      failures.add(failure.get());
    }

    if (forms.isEmpty()) {
      throw new AsamanException(
          choice == SandboxKind.LANDLOCK
              ? new Problem.SandboxUnavailable("python3 is not on PATH", "install it", trusted)
              : new Problem.SandboxUnavailable("bubblewrap (bwrap) is not on PATH", INSTALL, trusted));
    }
    if (failures.equals(Set.of(NO_KILL))) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(NO_KILL, "add that capability, or build as an ordinary user"));
    }
    Optional<String> old =
        forms.getLast() instanceof BubblewrapSandbox only ? oldVersion(only) : Optional.empty();
    if (old.isPresent()) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              old.get() + " is too old",
              INSTALL + (trusted ? ", or leave out --sandbox" : ": --root needs it")));
    }
    throw new AsamanException(
        new Problem.SandboxUnavailable(
            "no sandbox works here (" + String.join("; ", failures) + ")",
            new SandboxDiagnostics(Path.of("/"), environment).remedy(),
            trusted));
  }

  private static Optional<String> oldVersion(BubblewrapSandbox bubblewrap) {
    List<String> command = List.of(bubblewrap.program().toString(), "--version");
    try {
      String version = new ChildProcess(command, Map.of(), Path.of("/"), "", LIMIT).run().stdout();
      return Optional.of(version.strip()).filter(TOO_OLD.asMatchPredicate());
    } catch (IOException | TimeoutException _) {
      return Optional.empty();
    }
  }

  /// Why a form does not work; empty when it does.
  private Optional<String> failure(UnprivilegedSandbox sandbox) {
    if (sandbox.cannotEndBuilds()) {
      return Optional.of(NO_KILL);
    }
    try (ScratchFolder folder = store.createScratchFolder("probe");
        HostBuildDirectory host = sandbox.sandbox().hasMounts() ? null : HostBuildDirectory.enterPrivate(PLACE)) {
      SandboxSpec box =
          SandboxSpec.of(
              host == null ? PLACE : host.folder().toString(),
              new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
              List.of(
                  "sh",
                  "-c",
                  host == null
                      ? "command -v tar > /dev/null || { echo there is no tar >&2; exit 1; }"
                      : ": > file && chmod +x file"),
              ExecutionProperties.USUAL);
      ChildProcess.ProcessResult ended = sandbox.process(box, folder.path(), "", LIMIT).run();
      // Where namespaces fail, Landlock comes next, and copies the tools out of the cache.
      if (host == null && (ended.exitCode() == 0 || !sandbox.sandbox().hasNamespaces())) {
        NoexecMountCheck.refuse(folder.path(), "the cache", "choose another folder with --cache-dir");
      }
      if (ended.exitCode() == 0) {
        return Optional.empty();
      }
      List<String> lines = ended.stderr().lines().toList();
      return Optional.of(lines.isEmpty() ? "exit code " + ended.exitCode() : lines.getLast());
    } catch (IOException | TimeoutException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while trying a sandbox");
    }
  }

  /// Returns a probe for a root file system, whose programs are not trusted to set up the sandbox.
  static SandboxProbe forRoot(CacheStore store, HostMounts root, Map<String, String> environment) {
    return new SandboxProbe(
        store, root, /* trusted= */ false, SandboxLimits.ofThisMachine(), environment);
  }
}
