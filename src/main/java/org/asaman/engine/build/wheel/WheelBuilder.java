package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.MarchNativeDetector;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.build.repair.WheelRepairer;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.wheel.WheelName;

/// The steps that make one wheel, from top to bottom.
public record WheelBuilder(
    BuildContext host,
    SourcePreparer sources,
    BuildToolSelector tools,
    BuildFrontend frontend,
    BuildLogs logs,
    CanonicalWheelCache forms,
    WheelRepairer repairs,
    BuildRecordFactory records,
    TargetSystem system,
    boolean raw,
    ProgressListener listener) {
  /// Builds a tool for another build. A run of many packages takes the first two steps itself.
  public BuiltWheel build(PackagePlan plan) throws InterruptedException {
    // 1. Fetch the source, check its hash, and apply its settings and pins.
    SourcePackage source = sources.fetch(plan);

    // 2. Choose its build tools: those of its pins, or else of a date.
    return build(source, tools.of(plan, source), WheelRepairSettings.NONE);
  }

  /// The same wheel, if another build can use it.
  public BuiltWheel asTool(BuiltWheel wheel) {
    Optional<String> fault = system.buildStrategy().findBuildToolProblem(WheelName.parse(wheel.fileName()));
    if (fault.isPresent()) {
      throw logs.wrongPlatform(wheel.source(), fault.get());
    }
    return wheel;
  }

  /// Builds while no other run builds this source.
  public BuiltWheel buildAlone(SourcePackage source, BuildRequirementProvider requirements, WheelRepairSettings repair)
      throws InterruptedException {
    return host.withSourceLock(source.tree(), () -> build(source, requirements, repair));
  }

  public BuiltWheel build(SourcePackage fetched, BuildRequirementProvider requirements, WheelRepairSettings repair)
      throws InterruptedException {
    long began = System.nanoTime();

    // 3. Install the tools and run the backend in the sandbox, unless the cache has the result.
    BuildFrontend.Attempt attempt = frontend.build(fetched, requirements, BuildVariant.NONE);

    BackendResponse.Built built = logs.built(fetched, attempt.result());
    SourcePackage source = fetched.isFolder() ? fetched.with(built.release()) : fetched;
    Path _ = logs.keep(source, attempt.result());

    // 4. Check the wheel, and write its canonical form. Only a sound wheel enters the cache.
    listener.onEvent(new ProgressEvent.Phase(source.subject(), "check"));
    CanonicalWheelCache.Form form = forms.of(source, built);
    if (OperatingSystem.isWindows() && !form.pure()) {
      throw BuildLogs.nativeCode(source);
    }
    requireTarget(source, form.wheel(), form);
    Action action = frontend.remember(attempt, form.pure());
    Finished finished = finish(source, built, form, repair, BuildVariant.NONE, CachePolicy.USE);

    return new BuiltWheel(
        source,
        finished.wheel().fileName(),
        finished.wheel().wheel(),
        built.wheel(),
        finished.asTool(),
        finished.form().pure(),
        form.copied(),
        raw ? List.of() : form.changes(),
        remarks(source, attempt, finished.form()),
        action,
        attempt.cached() && finished.repaired().map(RepairedWheel::cached).orElse(true),
        attempt,
        finished.repaired(),
        began);
  }

  /// A wheel as it is handed out, and as other builds install it.
  ///
  /// @param form what is known of it. The first rules describe it before its repair
  public record Finished(
      BackendResponse.Built wheel,
      BackendResponse.Built asTool,
      Optional<RepairedWheel> repaired,
      CanonicalWheelCache.Form form) {}

  /// The steps that change a checked wheel. `asaman stress` repeats them for each variant.
  ///
  /// @param cachePolicy whether cached results are ignored
  public Finished finish(
      SourcePackage source,
      BackendResponse.Built built,
      CanonicalWheelCache.Form form,
      WheelRepairSettings repair,
      BuildVariant variant,
      CachePolicy cachePolicy)
      throws InterruptedException {
    BackendResponse.Built plain =
        raw
            ? built
            : !system.rules().normalizesWheelNames()
                ? form.wheel()
                : new BackendResponse.Built(
                    WheelName.parse(form.fileName()).normalized().fileName(), form.digest());

    // 5. Repair it: bundle the libraries that it needs, and set its platform tag.
    Optional<RepairedWheel> repaired =
        repairs.ifNeeded(source, plain, !form.compiled().isEmpty(), repair, variant, cachePolicy);
    Optional<CanonicalWheelCache.Form> last = repaired.map(done -> forms.of(source, done.wheel()));
    BackendResponse.Built wheel = last.map(CanonicalWheelCache.Form::wheel).orElse(plain);
    last.ifPresent(done -> requireTarget(source, done.wheel(), form));

    // The automatic build tag comes last, so that turning it on repeats no build and no repair.
    return new Finished(
        source.config().autoBuildTag() && !raw ? forms.withAutoBuildTag(wheel) : wheel,
        system.bundlesLibraries() ? wheel : plain,
        repaired,
        last.filter(_ -> system.rules().bundlesExtraFiles()).orElse(form));
  }

  /// Refuses a wheel for another platform than that of the build.
  ///
  /// @param built tells which machine code comes from the sdist
  private void requireTarget(SourcePackage source, BackendResponse.Built wheel, CanonicalWheelCache.Form built) {
    Optional<String> fault =
        system
            .buildStrategy()
            .findPlatformMismatch(
                WheelName.parse(wheel.fileName()),
                host.store().path(wheel.wheel()),
                built.copied());
    if (fault.isPresent()) {
      throw logs.wrongPlatform(source, fault.get());
    }
  }

  public BuildRecord record(BuiltWheel wheel) {
    // 6. List its inputs, if it is handed out. A build tool needs no record.
    return records.of(wheel);
  }

  /// What is odd about the wheel and its build; a pure wheel depends on no processor.
  private List<String> remarks(
      SourcePackage source, BuildFrontend.Attempt attempt, CanonicalWheelCache.Form form) {
    // The pinned GCC and Rust take "native" for a fixed processor, but Clang does not.
    boolean fixed =
        system.rules().configuresCompilers()
            && source.pins().packages().stream().noneMatch(one -> one.name().startsWith("clang"));
    if (form.pure() || fixed) {
      return form.remarks();
    }
    String log = logs.text(attempt.result());
    return Stream.of(
            form.remarks().stream(),
            Stream.of("has machine code, which asaman makes reproducible only on Linux")
                .filter(_ -> OperatingSystem.current() == OperatingSystem.MACOS),
            MarchNativeDetector.remark(log, source.environment()).stream(),
            attempt.crates().flatMap(MarchNativeDetector::remark).stream())
        .flatMap(Function.identity())
        .toList();
  }

  /// Whether a build server runs its builds.
  public boolean executesElsewhere() {
    return frontend.runner().executesElsewhere();
  }
}
