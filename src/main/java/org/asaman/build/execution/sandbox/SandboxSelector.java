package org.asaman.build.execution.sandbox;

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
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.OperatingSystem;

/// Finds the most secure sandbox that works on this machine, by launching each candidate in turn.
///
/// @param isSystemTrusted true if the build's root file system is trusted. If false, the sandbox
///   setup must not run that file system's programs, such as `mount`
record SandboxSelector(
    DiskCacheStore store,
    SandboxSystemMounts systemMounts,
    boolean isSystemTrusted,
    SandboxLimits limits,
    Map<String, String> environment) {
  static final Hint INSTALL_HINT = Hint.of("install bubblewrap 0.7 or later");

  /// Matches bubblewrap versions before 0.7, which cannot limit the size of a tmpfs.
  private static final Pattern OUTDATED_BWRAP_PATTERN =
      Pattern.compile("bubblewrap 0\\.[0-6]\\.\\d+");

  private static final String MISSING_CAP_KILL_MESSAGE =
      "asaman runs as root without CAP_KILL, so it could not stop a build";
  private static final Message START_FAILURE =
      Message.of("cannot start the sandbox that isolates builds");
  private static final String PROBE_DIRECTORY = "/tmp/probe";
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

  SandboxLauncher selectSandbox(SandboxKind kind) {
    return selectSandbox(kind, UnaryOperator.identity());
  }

  /// Tries each sandbox that the `--sandbox` option allows, and returns a launcher for the first
  /// one that works. Throws if none works.
  ///
  /// @param customizer adjusts a sandbox's configuration before the sandbox is tried
  SandboxLauncher selectSandbox(SandboxKind kind, UnaryOperator<Sandbox> customizer) {
    if (OperatingSystem.current() != OperatingSystem.LINUX) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              "builds cannot run in a sandbox on " + OperatingSystem.current(),
              Hint.of("build on Linux"),
              Hint.of("or pass `--sandbox none` to build without protection")));
    }
    List<Sandbox> candidates =
        kind.candidates(environment, limits, store.createTempFolder("sandbox")).stream()
            .map(customizer)
            .filter(candidate -> isSystemTrusted || !candidate.trustsSystem())
            .toList();
    if (candidates.isEmpty() && !isSystemTrusted) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              "`--root` works only with the bubblewrap sandbox",
              INSTALL_HINT,
              Hint.of("if you passed `--sandbox`, remove that option")));
    }
    Set<String> failures = new LinkedHashSet<>();
    boolean allLackCapKill = true;
    for (Sandbox candidate : candidates) {
      candidate.prepare();
      SandboxLauncher launcher =
          new SandboxLauncher(systemMounts, candidate, limits, SandboxLauncher.canSwitchUser());
      Optional<String> failure = findLaunchFailure(launcher);
      if (failure.isEmpty()) {
        return launcher;
      }
      failures.add(failure.get());
      allLackCapKill &= launcher.cannotKillBuilds();
    }

    if (candidates.isEmpty()) {
      throw kind == SandboxKind.LANDLOCK
          ? startFailure(
              "python3 is not on PATH",
              isSystemTrusted,
              Hint.of("install Python 3, which the Landlock sandbox needs"))
          : startFailure("bubblewrap (bwrap) is not on PATH", isSystemTrusted, INSTALL_HINT);
    }
    if (allLackCapKill) {
      throw startFailure(
          MISSING_CAP_KILL_MESSAGE,
          /* optional= */ false,
          Hint.of("grant that Linux capability, or run asaman as a non-root user"));
    }
    Optional<String> outdatedVersion =
        candidates.getLast() instanceof BubblewrapSandbox bubblewrap
            ? findOutdatedVersion(bubblewrap)
            : Optional.empty();
    if (outdatedVersion.isPresent()) {
      String cause = outdatedVersion.get() + " is too old";
      throw isSystemTrusted
          ? startFailure(
              cause,
              /* optional= */ false,
              INSTALL_HINT,
              Hint.of("or remove the `--sandbox` option"))
          : startFailure(cause + " for `--root`", /* optional= */ false, INSTALL_HINT);
    }
    throw new AsamanException(
        new Problem.SandboxUnavailable(
            START_FAILURE
                .withCause("no sandbox works here")
                .withOutput(List.copyOf(failures))
                .withHints(new SandboxSetupAdvisor(Path.of("/"), environment).suggestFixes()),
            isSystemTrusted));
  }

  private static AsamanException startFailure(String cause, boolean optional, Hint... hints) {
    return new AsamanException(
        new Problem.SandboxUnavailable(START_FAILURE.withCause(cause).withHints(hints), optional));
  }

  private static Optional<String> findOutdatedVersion(BubblewrapSandbox bubblewrap) {
    List<String> command = List.of(bubblewrap.executable().toString(), "--version");
    try {
      String version =
          new ChildProcess(command, Map.of(), Path.of("/"), "", PROBE_TIMEOUT).run().stdout();
      return Optional.of(version.strip()).filter(OUTDATED_BWRAP_PATTERN.asMatchPredicate());
    } catch (IOException | TimeoutException _) {
      return Optional.empty();
    }
  }

  /// Runs a trivial command in the sandbox. Returns the error message, or empty on success.
  private Optional<String> findLaunchFailure(SandboxLauncher launcher) {
    if (launcher.cannotKillBuilds()) {
      return Optional.of(MISSING_CAP_KILL_MESSAGE);
    }
    try (ScratchFolder scratch = store.createScratchFolder("probe");
        HostBuildDirectory buildDirectory =
            launcher.sandbox().hasMounts()
                ? null
                : HostBuildDirectory.acquireRandom(PROBE_DIRECTORY)) {
      SandboxSpec spec =
          SandboxSpec.of(
              buildDirectory == null ? PROBE_DIRECTORY : buildDirectory.folder().toString(),
              /* systemBinds= */ List.of(),
              new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
              List.of(
                  "sh",
                  "-c",
                  buildDirectory == null
                      ? "command -v tar > /dev/null || { echo tar is missing >&2; exit 1; }"
                      : ": > file && chmod +x file"),
              SandboxExecutionSettings.DEFAULT);
      ChildProcess.ProcessResult result =
          launcher.createProcess(spec, scratch.path(), "", PROBE_TIMEOUT).run();
      // A sandbox that supports mounts runs build tools directly from the cache, so check that the
      // cache is not mounted noexec. Skip the check if bubblewrap or unshare just failed. asaman
      // then falls back to Landlock, which may run copies of the tools outside the cache.
      if (buildDirectory == null
          && (result.exitCode() == 0 || !launcher.sandbox().hasNamespaces())) {
        NoexecMountCheck.requireExecAllowed(
            scratch.path(), "the cache", Hint.of("choose another directory with `--cache-dir`"));
      }
      if (result.exitCode() == 0) {
        return Optional.empty();
      }
      List<String> errorLines = result.stderr().lines().toList();
      return Optional.of(
          errorLines.isEmpty() ? "exit code " + result.exitCode() : errorLines.getLast());
    } catch (IOException | TimeoutException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while trying a sandbox");
    }
  }

  /// Returns a selector for builds in an untrusted root file system, such as a container image.
  static SandboxSelector forRootfs(
      DiskCacheStore store, SandboxSystemMounts rootfsMounts, Map<String, String> environment) {
    return new SandboxSelector(
        store, rootfsMounts, /* isSystemTrusted= */ false, SandboxLimits.forHost(), environment);
  }
}
