package org.asaman.build.steps.frontend;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFixAdvisor.BuildToolSource;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.process.OperatingSystem;

/// Saves build logs, and turns failed builds into errors with a log excerpt and a hint.
///
/// @param isolation false if the user passed `--no-isolation`
/// @param applicationPackages the application's dependencies and their allowed versions. If a build
///   lacks one of these packages, the hint suggests those versions
public record BuildLogReporter(
    DiskCacheStore store,
    TargetSystem system,
    Supplier<DistroPackageLookup> distro,
    boolean isolation,
    Supplier<Map<ProjectName, VersionSpecifierSet>> applicationPackages) {
  private static final Pattern EXHAUSTED_PATTERN =
      Pattern.compile(
          "No space left on device|Cannot allocate memory|Killed signal|signal: 9, SIGKILL");

  public String read(BuildActionResult result) {
    return store.readText(result.log());
  }

  /// Returns true if a build was killed, or ran out of disk space or memory. Such a failure says
  /// nothing about the source.
  public boolean wasCutShort(BuildActionResult result) {
    return result.exitCode() == BuildBackendResponse.SIGNAL_EXIT_CODE_BASE + 9
        || (result.exitCode() != 0 && EXHAUSTED_PATTERN.matcher(read(result)).find());
  }

  /// If a successful build skipped an extension module of `wheel`, returns the log lines of the
  /// error.
  public List<String> findSkippedExtensionError(BuildActionResult result, WheelContents wheel) {
    return BuildLog.parse(read(result)).findSkippedExtensionError(wheel);
  }

  /// Searches the log of a failed build for the cause of the failure.
  public BuildFailureExplanation explain(SourcePackage source, BuildActionResult result) {
    return explain(source, read(result));
  }

  /// Searches error output for a known cause of failure. The text may be a build log, or an error
  /// from loading the built extension modules.
  public BuildFailureExplanation explain(SourcePackage source, String log) {
    Set<String> condaPackages =
        source.pins().packages().stream().map(CondaPackage::name).collect(Collectors.toSet());
    return BuildFailureExplanation.fromLog(
        log,
        new BuildFixAdvisor(
            namedRelease(source),
            source.config(),
            source.environment(),
            source.buildSystem().requires(),
            !isolation
                ? BuildToolSource.INTERPRETER
                : source.isFolder() ? BuildToolSource.PROJECT : BuildToolSource.PACKAGE,
            distro.get(),
            applicationPackages.get(),
            system.python().name(),
            olderPythons(source),
            new InstalledCondaPackages(
                condaPackages, () -> system.rootfs(source.pins()).map(RootfsProgramRunner::rootfs)),
            new Lazy<>(() -> CythonSources.read(source, store))));
  }

  /// Returns the package's release. For a project directory, replaces the placeholder name with the
  /// name that the project declares.
  private Release namedRelease(SourcePackage source) {
    if (!source.isFolder()) {
      return source.release();
    }
    NativeDependencyScanner scanner = new NativeDependencyScanner(source, store);
    ProjectName name = ExceptionTranslator.tryFind(scanner::declaredName).orElse(source.name());
    return new Release(name, source.version());
  }

  /// Returns the Pythons that `build-python` may name for this package, oldest first. A package
  /// that has compilers gets none, as its wheel will not be pure. Nor does a build tool, which runs
  /// on the Python of the build that needs it.
  private List<String> olderPythons(SourcePackage source) {
    if (!system.rules().supportsMultiTargetLock()
        || source.isLocalProject()
        || source.pins().hasCompiler()
        || !applicationPackages.get().containsKey(source.name())) {
      return List.of();
    }
    String current = system.python().name().languageVersion();
    return PythonVersionName.HERMETIC_VERSIONS.stream()
        .takeWhile(python -> PythonVersionName.OLDEST_FIRST.compare(python, current) < 0)
        .filter(python ->
            source.requiresPython().stream()
                .allMatch(range -> SdistFinder.allowsPython(range, Version.parse(python + ".99"))))
        .toList();
  }

  /// Returns the wheel that a build produced, or throws if the build failed.
  public BuildBackendResponse.Built requireWheel(SourcePackage source, BuildActionResult result) {
    return switch (BuildBackendResponse.fromResult(result, store)) {
      case BuildBackendResponse.Built built -> built;
      case BuildBackendResponse.Failed(Message message) ->
          throw buildError(source, result, message);
      case BuildBackendResponse.Requires _ ->
          throw new IllegalStateException("attempts ended too early");
    };
  }

  /// Returns the error for a failed build, including the log lines that show the cause.
  public AsamanException buildError(
      SourcePackage source, BuildActionResult result, Message failure) {
    if (OperatingSystem.isWindows()
        && result.exitCode() == BuildBackendResponse.NATIVE_CODE_EXIT_CODE) {
      return nativeCodeError(source);
    }
    BuildFailureExplanation explanation = explain(source, result);
    Message message =
        explanation
            .hint()
            .addTo(failure.withSummary(system.buildStrategy().describeFailure(failure.summary())));
    return new AsamanException(
        new Problem.BuildFailed(
            source.subject(),
            message.hints().isEmpty() ? message.withHints(BuildHints.READ_LOG) : message,
            explanation.lines(),
            save(source, result).toString(),
            explanation.hint().suggestedSettings(),
            explanation.sourceIncomplete(),
            wasCutShort(result),
            result.directory()));
  }

  /// Returns the error for a build that succeeded but produced a wheel for the wrong platform.
  public AsamanException wrongPlatformError(SourcePackage source, String message) {
    return errorWithoutLog(
        source, system.buildStrategy().describeFailure(message), workaroundHint(source));
  }

  /// Returns the hint for a package whose build produces no usable wheel.
  public Hint workaroundHint(SourcePackage source) {
    return source.isLocalProject()
        ? Hint.of("fix the project's build configuration")
        : system.buildStrategy().onlyBinaryHint(source.name());
  }

  public static AsamanException nativeCodeError(SourcePackage source) {
    return errorWithoutLog(
        source,
        "it has native code, and on Windows asaman builds only pure Python wheels",
        Hint.of("build it on Linux, such as in the Windows Subsystem for Linux"));
  }

  /// Returns a build error without a log excerpt, for failures that the log does not explain.
  public static AsamanException errorWithoutLog(
      SourcePackage source, String message, Hint... hints) {
    return errorWithoutLog(source, Message.of(message, hints));
  }

  public static AsamanException errorWithoutLog(SourcePackage source, Message message) {
    return new AsamanException(new Problem.BuildFailed(source.subject(), message));
  }

  /// Saves a build's full log in the cache's `logs` folder and returns its path. The file name
  /// includes a hash of the content, so different logs do not overwrite each other.
  public Path save(SourcePackage source, BuildActionResult result) {
    return source.isFolder() ? save("sdist-", result) : save(source.release(), result);
  }

  public Path save(Release release, BuildActionResult result) {
    return save(release.name() + "-" + release.version() + "-", result);
  }

  private Path save(String prefix, BuildActionResult result) {
    Path logFile =
        store.root().resolve("logs").resolve(prefix + result.log().hash().substring(0, 8) + ".log");
    try {
      if (!Files.exists(logFile)) {
        store.materialize(result.log(), logFile);
      }
    } catch (FileAlreadyExistsException _) {
      // A concurrent run has already saved this log.
    } catch (IOException e) {
      throw AsamanException.badFile(
          logFile, "failed to write the build log", e, BuildHints.CHECK_CACHE);
    }
    return logFile;
  }
}
