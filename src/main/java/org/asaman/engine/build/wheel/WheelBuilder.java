package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.MarchNativeDetector;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.build.repair.WheelRepairer;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.ProcessWideBuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.wheel.WheelName;

/// Builds one wheel: fetches the source, selects the build tools, calls the backend, and then
/// validates, canonicalizes and repairs the result. The numbered comments follow these steps.
public record WheelBuilder(
    ProcessWideBuildContext context,
    SourcePreparer sourcePreparer,
    BuildToolSelector toolSelector,
    BuildFrontend frontend,
    BuildLogs logs,
    CanonicalWheelCache canonicalWheels,
    WheelRepairer repairer,
    BuildRecordFactory recordFactory,
    TargetSystem system,
    boolean keepRawWheels,
    ProgressListener listener) {
  /// Builds a package that another build needs as a tool. Runs with several packages do not use
  /// this overload: they fetch the source and select the tools themselves.
  public BuiltWheel build(PackagePlan plan) throws InterruptedException {
    // 1. Fetch the source, check its hash, and apply its settings and pins.
    SourcePackage source = sourcePreparer.prepare(plan);

    // 2. Select the build tools: the pinned versions, or else the newest as of a cutoff date.
    return build(source, toolSelector.select(plan, source), WheelRepairSettings.NONE);
  }

  /// Returns `wheel`, or throws if its platform prevents other builds from using it as a build
  /// tool.
  public BuiltWheel requireUsableAsTool(BuiltWheel wheel) {
    Optional<String> error =
        system.buildStrategy().findBuildToolProblem(WheelName.parse(wheel.fileName()));
    if (error.isPresent()) {
      throw logs.wrongPlatformError(wheel.source(), error.get());
    }
    return wheel;
  }

  /// Builds a wheel while holding a lock on its source, so that concurrent runs do not build it at
  /// the same time.
  public BuiltWheel buildExclusively(
      SourcePackage source, BuildRequirementProvider provider, WheelRepairSettings repairSettings)
      throws InterruptedException {
    return context.withSourceLock(source.tree(), () -> build(source, provider, repairSettings));
  }

  public BuiltWheel build(
      SourcePackage fetchedSource,
      BuildRequirementProvider provider,
      WheelRepairSettings repairSettings)
      throws InterruptedException {
    long startNanos = System.nanoTime();

    // 3. Install the tools and run the backend in the sandbox, unless the cache has the result.
    BuildFrontend.Attempt attempt = frontend.build(fetchedSource, provider, BuildVariant.NONE);

    BackendResponse.Built rawWheel = logs.requireWheel(fetchedSource, attempt.result());
    SourcePackage source =
        fetchedSource.isFolder() ? fetchedSource.with(rawWheel.release()) : fetchedSource;
    Path _ = logs.save(source, attempt.result());

    // 4. Validate and canonicalize the wheel. The build result is cached only if the wheel is
    // valid.
    listener.onEvent(new ProgressEvent.Phase(source.subject(), "check"));
    CanonicalWheelCache.CanonicalForm canonicalForm =
        canonicalWheels.canonicalize(source, rawWheel);
    if (OperatingSystem.isWindows() && !canonicalForm.pure()) {
      throw BuildLogs.nativeCodeError(source);
    }
    requireTargetPlatform(source, canonicalForm.wheel(), canonicalForm);
    Action action = frontend.cacheResult(attempt, canonicalForm.pure());
    ProcessedWheel processedWheel =
        postProcess(
            source, rawWheel, canonicalForm, repairSettings, BuildVariant.NONE, CachePolicy.USE);

    return new BuiltWheel(
        source,
        processedWheel.wheel().fileName(),
        processedWheel.wheel().digest(),
        rawWheel.digest(),
        processedWheel.toolWheel(),
        processedWheel.canonicalForm().pure(),
        canonicalForm.copied(),
        keepRawWheels ? List.of() : canonicalForm.changes(),
        collectWarnings(source, attempt, processedWheel.canonicalForm()),
        action,
        attempt.cached() && processedWheel.repaired().map(RepairedWheel::cached).orElse(true),
        attempt,
        processedWheel.repaired(),
        startNanos);
  }

  /// The result of post-processing a wheel.
  ///
  /// @param wheel the final wheel for the user
  /// @param toolWheel the wheel that other builds install as a build tool
  /// @param canonicalForm the wheel's properties after the repair, or before it under revision 1 of
  ///   the build rules
  public record ProcessedWheel(
      BackendResponse.Built wheel,
      BackendResponse.Built toolWheel,
      Optional<RepairedWheel> repaired,
      CanonicalWheelCache.CanonicalForm canonicalForm) {}

  /// Normalizes the name of a validated wheel, repairs it and adds its automatic build tag, each
  /// where needed. `asaman stress` repeats these steps for every variant.
  ///
  /// @param cachePolicy controls whether a cached repair is reused
  public ProcessedWheel postProcess(
      SourcePackage source,
      BackendResponse.Built rawWheel,
      CanonicalWheelCache.CanonicalForm canonicalForm,
      WheelRepairSettings repairSettings,
      BuildVariant variant,
      CachePolicy cachePolicy)
      throws InterruptedException {
    BackendResponse.Built unrepairedWheel =
        keepRawWheels
            ? rawWheel
            : !system.rules().normalizesWheelNames()
                ? canonicalForm.wheel()
                : new BackendResponse.Built(
                    WheelName.parse(canonicalForm.fileName()).normalized().fileName(),
                    canonicalForm.digest());

    // 5. Repair the wheel: bundle the shared libraries that it needs, and set its platform tag.
    Optional<RepairedWheel> repaired =
        repairer.repairIfNeeded(
            source,
            unrepairedWheel,
            !canonicalForm.compiled().isEmpty(),
            repairSettings,
            variant,
            cachePolicy);
    Optional<CanonicalWheelCache.CanonicalForm> repairedForm =
        repaired.map(repairedWheel -> canonicalWheels.canonicalize(source, repairedWheel.wheel()));
    BackendResponse.Built wheel =
        repairedForm.map(CanonicalWheelCache.CanonicalForm::wheel).orElse(unrepairedWheel);
    repairedForm.ifPresent(form -> requireTargetPlatform(source, form.wheel(), canonicalForm));

    // Add the automatic build tag last, so that enabling it does not invalidate cached builds or
    // repairs.
    return new ProcessedWheel(
        source.config().autoBuildTag() && !keepRawWheels
            ? canonicalWheels.withAutoBuildTag(wheel)
            : wheel,
        system.bundlesLibraries() ? wheel : unrepairedWheel,
        repaired,
        repairedForm.filter(_ -> system.rules().bundlesExtraFiles()).orElse(canonicalForm));
  }

  /// Throws if a wheel does not match the target platform.
  ///
  /// @param canonicalForm identifies the native files that were copied from the sdist
  private void requireTargetPlatform(
      SourcePackage source,
      BackendResponse.Built wheel,
      CanonicalWheelCache.CanonicalForm canonicalForm) {
    Optional<String> error =
        system
            .buildStrategy()
            .findPlatformMismatch(
                WheelName.parse(wheel.fileName()),
                context.store().verifiedPath(wheel.digest()),
                canonicalForm.copied());
    if (error.isPresent()) {
      throw logs.wrongPlatformError(source, error.get());
    }
  }

  public BuildRecord createRecord(BuiltWheel wheel) {
    // 6. Record the build's inputs. Only output wheels need a record; build tools do not.
    return recordFactory.create(wheel);
  }

  /// Returns the warnings about a wheel and its build. Pure wheels do not depend on the CPU, so
  /// they skip the check for `-march=native`.
  private List<String> collectWarnings(
      SourcePackage source,
      BuildFrontend.Attempt attempt,
      CanonicalWheelCache.CanonicalForm canonicalForm) {
    // The pinned GCC and Rust map -march=native and its equivalents to a fixed CPU, but Clang does
    // not.
    boolean hasFixedTargetCpu =
        system.rules().configuresCompilers()
            && source.pins().packages().stream()
                .noneMatch(condaPackage -> condaPackage.name().startsWith("clang"));
    if (canonicalForm.pure() || hasFixedTargetCpu) {
      return canonicalForm.remarks();
    }
    String log = logs.read(attempt.result());
    return Stream.of(
            canonicalForm.remarks().stream(),
            Stream.of("has machine code, which asaman makes reproducible only on Linux")
                .filter(_ -> OperatingSystem.current() == OperatingSystem.MACOS),
            MarchNativeDetector.findWarning(log, source.environment()).stream(),
            attempt.crates().flatMap(MarchNativeDetector::findWarning).stream())
        .flatMap(Function.identity())
        .toList();
  }

  public boolean executesRemotely() {
    return frontend.runner().executesRemotely();
  }
}
