package org.asaman.build.steps.wheel;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PureWheelCheck;
import org.asaman.build.source.crates.VendoredCrates;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.frontend.MarchNativeDetector;
import org.asaman.build.steps.frontend.RecordedBuildWarning;
import org.asaman.build.steps.patch.PatchCheck;
import org.asaman.build.steps.patch.PatchCheckReporter;
import org.asaman.build.steps.patch.PatchCheckReporter.Purpose;
import org.asaman.build.steps.patch.PatchCheckResult;
import org.asaman.build.steps.repair.RepairedWheel;
import org.asaman.build.steps.repair.WheelRepairer;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SentenceFragments;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.process.OperatingSystem;

/// Builds one wheel: fetches the source, selects the build tools and calls the build backend. It
/// then validates the wheel, rewrites it in reproducible form and runs auditwheel if needed.
public record WheelBuilder(
    SharedBuildResources resources,
    SourceCodePreparer sourcePreparer,
    BuildToolSelector toolSelector,
    BuildFrontend frontend,
    BuildLogReporter logs,
    CachingWheelCanonicalizer canonicalizer,
    WheelRepairer repairer,
    BuildRecordFactory recordFactory,
    TargetSystem system,
    boolean keepRawWheels,
    ProgressListener listener) {
  /// Fetches and builds a package that another package needs as a build requirement.
  public BuiltWheel build(PackageBuildPlan plan) throws InterruptedException {
    // 1. Fetch the source, check its hash, and look up its build settings and pinned inputs.
    SourcePackage source = sourcePreparer.prepare(plan);

    // 2. Select the build tools: the pinned versions, or else the newest as of a cutoff date.
    return requirePatched(
        plan, build(source, toolSelector.select(plan, source), WheelRepairSettings.NONE));
  }

  /// Returns `wheel`, or throws if it lacks a change of a patch that fixes advisories.
  public BuiltWheel requirePatched(PackageBuildPlan plan, BuiltWheel wheel)
      throws InterruptedException {
    if (wheel.source().patchReports().isEmpty()) {
      return wheel;
    }
    PatchCheckReporter reporter =
        new PatchCheckReporter(
            wheel.release(),
            wheel.source().config(),
            wheel.attempt().requirements().releases(),
            !plan.installer().config().syncConfigs().isEmpty(),
            listener);
    String sdist = wheel.source().sdist().digest().hash();
    Optional<PatchCheckResult> cachedResult =
        plan.isVerification()
            ? Optional.empty()
            : PatchCheck.findCached(
                wheel.digest(), sdist, wheel.source().config(), resources.store());
    ValueOrProblem<PatchCheckResult> check =
        ValueOrProblem.capture(
            wheel.subject(),
            _ -> {},
            () -> cachedResult.isPresent() ? cachedResult.get() : checkPatches(wheel));
    Optional<Problem> error =
        reporter.report(check, plan.isVerification() ? Purpose.VERIFY : Purpose.BUILD);
    AsamanException.throwIfAny(error.stream().toList());
    return wheel;
  }

  /// Finds the patch changes that are missing from a wheel. This may run builds without the
  /// patches.
  public PatchCheckResult checkPatches(BuiltWheel wheel) throws InterruptedException {
    return new PatchCheck(
            sourcePreparer.sourceFetcher(),
            wheel.source(),
            wheel.attempt().crates().map(VendoredCrates::crates).orElse(List.of()),
            wheel.wheelName(),
            resources.store().verifiedPath(wheel.digest()),
            wheel.digest())
        .run(Optional.of(newComparison(wheel)))
        .orElseThrow();
  }

  /// Returns an object that builds modified versions of a wheel's source, and compares the results
  /// with that wheel.
  public ComparisonBuild newComparison(BuiltWheel wheel) {
    Lazy<PatchedSource> files =
        new Lazy<>(() -> sourcePreparer.sourceFetcher().readPatched(wheel.source()));
    return new ChangedSourceBuilder(this, wheel, files).comparison();
  }

  /// Returns `wheel` if it can be installed as a build requirement of other builds. Throws if it
  /// was built for the wrong platform.
  public BuiltWheel requireUsableAsTool(BuiltWheel wheel) {
    Optional<String> error = system.buildStrategy().findBuildToolProblem(wheel.wheelName());
    if (error.isPresent()) {
      throw logs.wrongPlatformError(wheel.source(), error.get());
    }
    return wheel;
  }

  /// Returns `wheel`. Throws if the Python that built it cannot install it, or if one of the other
  /// Python versions that share this wheel cannot use it.
  public BuiltWheel requireFitsTargets(PackageBuildPlan plan, BuiltWheel wheel) {
    WheelTagCheck.requireSupportedTag(wheel, system.python(), logs);
    for (LockedInterpreter target : plan.wheelTargets()) {
      Optional<String> mismatch =
          wheel.pure()
              ? PureWheelCheck.findMismatch(
                  wheel.wheelName(), resources.store().verifiedPath(wheel.digest()), target)
              : Optional.of(PureWheelCheck.describeImpure(wheel.fileName()));
      if (mismatch.isPresent()) {
        throw unfitWheelError(plan, wheel.source(), mismatch.get());
      }
    }
    return wheel;
  }

  private static AsamanException unfitWheelError(
      PackageBuildPlan plan, SourcePackage source, String reason) {
    if (source.config().buildPython().isPresent()) {
      return BuildLogReporter.errorWithoutLog(
          source, PureWheelCheck.buildPythonError(source.name(), source.config().file(), reason));
    }
    return AsamanException.staleLock(
        plan.lockedPins().orElseThrow().pinFile(),
        source.subject() + ": its wheel is locked as shared, but " + reason,
        source.name().value());
  }

  /// Builds a wheel while holding an exclusive lock, so that two asaman processes do not build the
  /// same source at once.
  public BuiltWheel buildExclusively(
      SourcePackage source, BuildRequirementProvider provider, WheelRepairSettings repairSettings)
      throws InterruptedException {
    return resources.withSourceLock(source.tree(), () -> build(source, provider, repairSettings));
  }

  public BuiltWheel build(
      SourcePackage fetchedSource,
      BuildRequirementProvider provider,
      WheelRepairSettings repairSettings)
      throws InterruptedException {
    long startNanos = System.nanoTime();

    // 3. Install the tools and run the backend in the sandbox, unless the cache has the result.
    BuildFrontend.Attempt attempt = frontend.build(fetchedSource, provider, BuildVariant.NONE);

    BuildBackendResponse.Built rawWheel = logs.requireWheel(fetchedSource, attempt.result());
    SourcePackage source =
        fetchedSource.isFolder() ? fetchedSource.with(rawWheel.release()) : fetchedSource;
    Path _ = logs.save(source, attempt.result());

    // 4. Validate and canonicalize the wheel. The build result is cached only if the wheel is
    // valid.
    listener.onEvent(new ProgressEvent.Phase(source.subject(), "check"));
    PatchedWheelCheck patchCheck = new PatchedWheelCheck(source, listener);
    CachingWheelCanonicalizer.CanonicalForm canonicalForm;
    try {
      canonicalForm = canonicalizer.canonicalize(source, rawWheel);
    } catch (AsamanException e) {
      throw patchCheck.explain(e);
    }
    if (OperatingSystem.isWindows() && !canonicalForm.pure()) {
      throw BuildLogReporter.nativeCodeError(source);
    }
    requireTargetPlatform(source, canonicalForm.wheel(), canonicalForm);
    if (!source.patchReports().isEmpty()) {
      patchCheck.run(
          resources.store().verifiedPath(canonicalForm.digest()),
          WheelName.parse(canonicalForm.fileName()));
    }
    BuildAction action = frontend.cacheResult(attempt, canonicalForm.pure());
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
  /// @param toolWheel the wheel to install when another build needs this package as a build tool
  /// @param canonicalForm the wheel after validation and reproducible repacking. It includes
  ///   auditwheel's changes only in builds where the auditwheel step also bundles license files
  ///   (`HermeticBuildRules.bundlesExtraFiles()`)
  public record ProcessedWheel(
      BuildBackendResponse.Built wheel,
      BuildBackendResponse.Built toolWheel,
      Optional<RepairedWheel> repaired,
      CachingWheelCanonicalizer.CanonicalForm canonicalForm) {}

  /// Post-processes a validated wheel. Where needed, this normalizes the file name, runs
  /// auditwheel, and adds a build tag. `asaman stress` repeats these steps for each rebuild.
  ///
  /// @param cachePolicy controls whether a cached auditwheel result is reused
  public ProcessedWheel postProcess(
      SourcePackage source,
      BuildBackendResponse.Built rawWheel,
      CachingWheelCanonicalizer.CanonicalForm canonicalForm,
      WheelRepairSettings repairSettings,
      BuildVariant variant,
      CachePolicy cachePolicy)
      throws InterruptedException {
    BuildBackendResponse.Built unrepairedWheel = keepRawWheels ? rawWheel : canonicalForm.wheel();
    if (!keepRawWheels && system.rules().normalizesWheelNames()) {
      String fileName = WheelName.parse(canonicalForm.fileName()).normalized().fileName();
      unrepairedWheel = new BuildBackendResponse.Built(fileName, canonicalForm.digest());
    }

    // 5. Repair the wheel: bundle the shared libraries that it needs, and set its platform tag.
    boolean hasCompiledCode = !canonicalForm.compiled().isEmpty();
    Optional<RepairedWheel> repaired =
        repairer.repairIfNeeded(
            source, unrepairedWheel, hasCompiledCode, repairSettings, variant, cachePolicy);
    Optional<CachingWheelCanonicalizer.CanonicalForm> repairedForm =
        repaired.map(repairedWheel -> canonicalizer.canonicalize(source, repairedWheel.wheel()));
    BuildBackendResponse.Built wheel =
        repairedForm.map(CachingWheelCanonicalizer.CanonicalForm::wheel).orElse(unrepairedWheel);
    repairedForm.ifPresent(form -> requireTargetPlatform(source, form.wheel(), canonicalForm));

    // Add the build tag last, so that enabling `build-tag = "auto"` does not invalidate the cached
    // results of the earlier steps.
    return new ProcessedWheel(
        source.config().autoBuildTag() && !keepRawWheels
            ? canonicalizer.withAutoBuildTag(wheel)
            : wheel,
        system.bundlesLibraries() ? wheel : unrepairedWheel,
        repaired,
        repairedForm.filter(_ -> system.rules().bundlesExtraFiles()).orElse(canonicalForm));
  }

  /// Throws if a cross-built wheel has a tag or native code for the wrong platform.
  ///
  /// @param canonicalForm lists the binaries that came prebuilt in the sdist. The check is less
  ///   strict for those, because some sdists ship binaries for several architectures
  private void requireTargetPlatform(
      SourcePackage source,
      BuildBackendResponse.Built wheel,
      CachingWheelCanonicalizer.CanonicalForm canonicalForm) {
    WheelName name = WheelName.parse(wheel.fileName());
    Path file = resources.store().verifiedPath(wheel.digest());
    Optional<String> error =
        system.buildStrategy().findPlatformMismatch(name, file, canonicalForm.copied());
    if (error.isPresent()) {
      throw logs.wrongPlatformError(source, error.get());
    }
  }

  public BuildRecord createRecord(BuiltWheel wheel) {
    // The last step is to list the inputs that the wheel was built from. Callers skip this step for
    // a wheel that only serves as a build tool.
    return recordFactory.create(wheel, frontend.runner()::systemToolchain);
  }

  /// Returns the warnings about a wheel and its build. Pure wheels do not depend on the CPU, so
  /// they skip the check for `-march=native`.
  private List<RecordedBuildWarning> collectWarnings(
      SourcePackage source,
      BuildFrontend.Attempt attempt,
      CachingWheelCanonicalizer.CanonicalForm canonicalForm) {
    // -march=native needs no warning if the target CPU is fixed. asaman configures its pinned GCC
    // and Rust compilers to target the same CPU on every machine. It does not do that for Clang.
    boolean hasFixedTargetCpu =
        system.rules().configuresCompilers()
            && source.pins().packages().stream()
                .noneMatch(condaPackage -> condaPackage.name().startsWith("clang"));
    List<RecordedBuildWarning> warnings = new ArrayList<>();
    canonicalForm.remarks().forEach(remark -> warnings.add(validationWarning(remark)));
    if (!canonicalForm.pure() && !hasFixedTargetCpu) {
      if (OperatingSystem.current() == OperatingSystem.MACOS) {
        warnings.add(macOsWarning());
      }
      String log = logs.read(attempt.result());
      MarchNativeDetector.findWarning(log, source.environment()).ifPresent(warnings::add);
      attempt.crates().flatMap(MarchNativeDetector::findWarning).ifPresent(warnings::add);
    }
    return List.copyOf(warnings);
  }

  private static RecordedBuildWarning validationWarning(String remark) {
    return new RecordedBuildWarning(
        remark,
        Message.of("the built wheel may not work everywhere")
            .withCause(SentenceFragments.withSubject("it", remark))
            .withHints(
                Hint.of("test the wheel on the machines that will use it"),
                BuildHints.REPORT_UPSTREAM));
  }

  private static RecordedBuildWarning macOsWarning() {
    return new RecordedBuildWarning(
        "has machine code, which asaman makes reproducible only on Linux",
        Message.of("the wheel may get a different hash when it is rebuilt")
            .withCause("it has native code, which asaman makes reproducible only on Linux")
            .withHints(Hint.of("keep this wheel if you depend on its hash")));
  }

  public boolean executesRemotely() {
    return frontend.runner().executesRemotely();
  }
}
