package org.asaman.build.steps.loadtest;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildActionRunner;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.loadtest.WheelLoadActionFactory.WheelUnderTest;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.platform.LinuxTargetPlatform;
import tools.jackson.databind.JsonNode;

/// Imports a wheel's modules in a sandbox, and caches the response. [WheelLoadChecker] decides
/// whether a failure means that the wheel is broken.
public record ImportTestRunner(
    DiskCacheStore store,
    TargetSystem system,
    WheelLoadActionFactory actionFactory,
    BuildActionRunner runner,
    BuildLogReporter logs,
    List<ProjectConfig> configs,
    ProgressListener listener) {
  /// The size limit for a published wheel plus its dependencies. Above it, the import test is
  /// skipped, because the test extracts all these wheels into memory.
  static final long MAX_TOTAL_WHEEL_BYTES = 300_000_000;

  static boolean isTooLarge(Digest wheel, DependencyWheelFinder.Dependencies dependencies) {
    return wheel.size() + dependencies.totalBytes() > MAX_TOTAL_WHEEL_BYTES;
  }

  /// Returns the package's `imports` setting, which lists the modules to test.
  static Optional<List<String>> configuredImports(SourcePackage source) {
    return importsSetting(source.config(), source.installer(), source.release());
  }

  Optional<List<String>> configuredImports(Release release) {
    return configs.stream()
        .map(config -> config.forPackage(release.name(), release.version()))
        .flatMap(config -> importsSetting(config, InstallerBuildSettings.NONE, release).stream())
        .findFirst();
  }

  private static Optional<List<String>> importsSetting(
      PackageBuildConfig userConfig, InstallerBuildSettings installer, Release release) {
    return HermeticBuildRules.NEWEST
        .defaults(LinuxTargetPlatform.BUILD_HOST)
        .mergeWithUserConfig(userConfig, installer, release)
        .get(PackageSettings.IMPORTS);
  }

  /// Runs the import test. Installs the wheel's declared dependencies, and any wheel that shares a
  /// namespace package (such as `azure`) with the wheel's changed code. If an import fails for lack
  /// of a module that another wheel of this run provides, adds that wheel and retries.
  ///
  /// Installing all packages at once would be slow, and any update would invalidate every cached
  /// result.
  ImportTestResponse runWithUndeclaredImports(WheelUnderTest wheel, DependencyWheelFinder wheels)
      throws InterruptedException {
    Set<String> modules = new HashSet<>(wheel.untestedCode().changedPackages());
    if (!modules.isEmpty()
        && isTooLarge(
            wheel.digest(), wheels.resolveDependencies(wheel.release(), wheel.digest(), modules))) {
      modules.clear();
    }
    ImportTestResponse response =
        run(wheel, wheels.resolveDependencies(wheel.release(), wheel.digest(), modules));
    while (modules.addAll(response.missingModules())) {
      DependencyWheelFinder.Dependencies dependencies =
          wheels.resolveDependencies(wheel.release(), wheel.digest(), modules);
      if (dependencies.equals(response.dependencies())
          || isTooLarge(wheel.digest(), dependencies)) {
        break;
      }
      response = run(wheel, dependencies);
    }
    return response;
  }

  ImportTestResponse run(WheelUnderTest wheel, DependencyWheelFinder.Dependencies dependencies)
      throws InterruptedException {
    Release release = wheel.release();
    BuildAction action = actionFactory.create(wheel, dependencies, runner.systemToolchain());
    Optional<BuildActionResult> cachedResult = runner.cache().get(action);
    BuildActionResult result;
    try {
      result =
          cachedResult.isPresent()
              ? cachedResult.get()
              : runner.execute(release.displayName(), "load", action);
    } catch (MachineSetupException e) {
      if (!(e.error().problem() instanceof Problem.SandboxUnavailable)) {
        throw e;
      }
      // This machine has no sandbox. Skip the check instead of failing, so that wheels from a
      // remote cache can still be used here.
      return ImportTestResponse.skipped(dependencies, "this machine has no sandbox", "");
    }
    JsonNode json =
        BuildBackendResponse.readJson(result, WheelLoadActionFactory.RESPONSE_FILE, store)
            .orElse(null);
    if (json == null) {
      listener.onEvent(new ProgressEvent.UncacheableRun());
      String logPath = logs.save(release, result).toString();
      return ImportTestResponse.skipped(
          dependencies,
          "the import test exited with code " + result.exitCode() + " (log: " + logPath + ")",
          logPath);
    }
    List<WheelLoadFailure> failures =
        json.path("findings").valueStream().map(WheelLoadFailure::fromJson).toList();
    // Do not cache failures that may be temporary. A timeout may be due to a busy machine, and the
    // user may install a missing system library.
    if (failures.stream()
        .anyMatch(failure ->
            failure.kind() == WheelLoadFailure.Kind.TIMEOUT
                || (system.rootfs().isEmpty() && failure.kind().isMissingLibrary()))) {
      listener.onEvent(new ProgressEvent.UncacheableRun());
    } else if (cachedResult.isEmpty()) {
      runner.cache().put(action, result);
    }
    return new ImportTestResponse(
        dependencies,
        json.path("imported").valueStream().map(name -> name.asString("")).toList(),
        failures,
        Optional.empty(),
        failures.isEmpty() || result.log().size() == 0
            ? ""
            : logs.save(release, result).toString());
  }
}
