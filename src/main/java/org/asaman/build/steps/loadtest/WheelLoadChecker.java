package org.asaman.build.steps.loadtest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFailureHint;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.loadtest.WheelLoadActionFactory.WheelUnderTest;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.process.OperatingSystem;

/// Tests a wheel by importing its modules in a sandbox. If an import fails, decides whether the
/// wheel is broken or just needs something that the sandbox lacks, such as a GPU driver.
///
/// @param wheels the wheels that a test may install as dependencies
public record WheelLoadChecker(
    DiskCacheStore store,
    TargetSystem system,
    ImportTestRunner importTest,
    DependencyWheelFinder wheels,
    BuildLogReporter logs,
    ProgressListener listener) {
  /// The result of trying to import a wheel's modules.
  ///
  /// @param rejection the error to report; empty if the wheel is accepted
  public record Verdict(WheelLoadResult result, Optional<Problem> rejection) {}

  /// The published wheel of the release that was built.
  ///
  /// @param file downloads that wheel, which only a failed import needs
  public record PublishedWheel(WheelContents contents, Supplier<Optional<Path>> file) {}

  /// Returns true if asaman should test that the wheel can be imported.
  ///
  /// The test runs only on Linux. It is needed if the built or the published wheel has native code,
  /// if their Python code differs, if the build has used another version of a locked package, or if
  /// the package has an `imports` setting.
  public boolean needsTest(BuiltWheel wheel, UntestedCode untestedCode, WheelContents published) {
    return OperatingSystem.current() == OperatingSystem.LINUX
        && (!wheel.pure()
            || !untestedCode.isEmpty()
            || wheel.attempt().toolWheels().stream().anyMatch(this::isLockedInOtherVersion)
            || published.hasMachineCode()
            || wheel.source().config().get(PackageSettings.IMPORTS).isPresent());
  }

  private boolean isLockedInOtherVersion(BuildToolWheel tool) {
    return !PackagingTools.contains(tool.name())
        && !logs.applicationPackages()
            .get()
            .getOrDefault(tool.name(), VersionSpecifierSet.ANY)
            .contains(tool.version());
  }

  /// Tests a built wheel while other packages are still being built. Returns empty, and reports
  /// nothing, if the result may depend on them. Call [#testBuilt] after the builds in that case.
  public Optional<Verdict> testBuiltEarly(
      BuiltWheel wheel, UntestedCode untestedCode, PublishedWheel published)
      throws InterruptedException {
    WheelUnderTest testedWheel = WheelUnderTest.ofBuilt(wheel, untestedCode, system);
    DependencyWheelFinder.Dependencies dependencies = wheels.resolveDependencies(wheel);
    if (!dependencies.missing().isEmpty() || !untestedCode.changedPackages().isEmpty()) {
      return Optional.empty();
    }
    ImportTestResponse response = importTest.run(testedWheel, dependencies);
    return response.missingModules().isEmpty()
        ? Optional.of(evaluate(wheel, testedWheel, response, published))
        : Optional.empty();
  }

  /// Tests a built wheel. Call this once [#wheels] has all packages of the run.
  public Verdict testBuilt(BuiltWheel wheel, UntestedCode untestedCode, PublishedWheel published)
      throws InterruptedException {
    WheelUnderTest testedWheel = WheelUnderTest.ofBuilt(wheel, untestedCode, system);
    ImportTestResponse response = importTest.runWithUndeclaredImports(testedWheel, wheels);
    return evaluate(wheel, testedWheel, response, published);
  }

  /// Tests that a reused wheel imports with the application's updated packages. Returns an error if
  /// an update broke the import, and warns if the import fails for another reason.
  public Optional<Problem> testKept(KeptWheel kept) throws InterruptedException {
    Release release = WheelName.of(kept.file()).release();
    Optional<List<String>> imports = importTest.configuredImports(release);
    if (OperatingSystem.current() != OperatingSystem.LINUX
        || imports.filter(List::isEmpty).isPresent()) {
      return Optional.empty();
    }
    WheelUnderTest wheel = WheelUnderTest.ofPublished(release, wheels.cache(kept.file()), imports);
    ImportTestResponse response = importTest.runWithUndeclaredImports(wheel, wheels);
    Optional<Problem> error =
        new BuildToolMismatchCheck(importTest, wheels, wheel, response)
            .checkKept(kept)
            .map(Problem.class::cast);
    listener.onEvent(new ProgressEvent.Waiting(release.displayName()));
    String usedTools =
        kept.updatedTools().stream()
            .filter(tool -> response.dependencies().available().containsKey(tool))
            .map(ProjectName::value)
            .sorted()
            .collect(Collectors.joining(", "));
    if (error.isEmpty() && !usedTools.isEmpty()) {
      reportInconclusive(
          release, response, Severity.NOTE, " with the locked version of " + usedTools);
    }
    return error;
  }

  private Verdict evaluate(
      BuiltWheel wheel,
      WheelUnderTest testedWheel,
      ImportTestResponse response,
      PublishedWheel published)
      throws InterruptedException {
    var mismatch =
        new BuildToolMismatchCheck(importTest, wheels, testedWheel, response).checkBuilt(wheel);
    if (mismatch.isPresent()) {
      return new Verdict(
          new WheelLoadResult(
              WheelLoadResult.Status.FAILS,
              response.failures().getFirst().toString(),
              response.importedModules(),
              mismatch.get().suggestedSettings()),
          Optional.of(mismatch.get()));
    }
    SourcePackage source = wheel.source();
    DependencyWheelFinder.Dependencies dependencies = response.dependencies();
    if (response.skipReason().isPresent()) {
      return notTried(
          source.release(),
          response.skipReason().get(),
          List.of(),
          response.logPath().isEmpty() ? Severity.NOTE : Severity.WARNING);
    }
    List<String> importedModules = response.importedModules();
    List<WheelLoadFailure> failures = response.failures();

    boolean hasAllDependencies =
        dependencies.missing().isEmpty()
            && failures.stream()
                .noneMatch(failure -> failure.kind() == WheelLoadFailure.Kind.SYSTEM_LIBRARY);
    boolean isDisabled = testedWheel.isTestDisabled();
    Optional<WheelLoadFailure> defect =
        failures.stream()
            .filter(
                failure -> isWheelDefect(failure, hasAllDependencies, source, published.contents()))
            .findFirst();
    // If a pure wheel's packages import, the application may never use the module that fails.
    if (defect.isEmpty() && (!wheel.pure() || importedModules.isEmpty())) {
      defect = findFailureThatPublishedWheelLacks(source, response, published);
    }
    if (defect.isPresent()) {
      return reportDefect(source, defect.get(), response, isDisabled);
    }
    if (failures.isEmpty()) {
      return isDisabled
          ? notTried(
              source.release(),
              "its `imports = []` setting turns the import test off",
              importedModules,
              Severity.NOTE)
          : new Verdict(
              new WheelLoadResult(WheelLoadResult.Status.LOADS, "", importedModules),
              Optional.empty());
    }
    return notTried(
        source.release(),
        failures.getFirst() + describeMissing(dependencies),
        importedModules,
        failures.stream().allMatch(failure -> lacksModuleOfOwnProgram(failure, wheel))
            ? Severity.NOTE
            : severity(failures.getFirst(), hasAllDependencies));
  }

  /// Imports the failed modules from the published wheel, beside the same dependencies. If one
  /// imports there, the fault lies with the built wheel and not with the sandbox.
  private Optional<WheelLoadFailure> findFailureThatPublishedWheelLacks(
      SourcePackage source, ImportTestResponse response, PublishedWheel published)
      throws InterruptedException {
    List<WheelLoadFailure> errors =
        response.failures().stream().filter(WheelLoadFailure::isException).toList();
    Optional<Path> file = errors.isEmpty() ? Optional.empty() : published.file().get();
    if (file.isEmpty()) {
      return Optional.empty();
    }
    List<String> modules = errors.stream().map(WheelLoadFailure::location).toList();
    WheelUnderTest wheel =
        WheelUnderTest.ofPublished(
            source.release(), wheels.cache(file.get()), Optional.of(modules));
    List<String> imported = importTest.run(wheel, response.dependencies()).importedModules();
    return errors.stream().filter(error -> imported.contains(error.location())).findFirst();
  }

  /// Rejects a broken wheel. Only warns if the build rules do not require the import test, or if
  /// the user has disabled it.
  private Verdict reportDefect(
      SourcePackage source,
      WheelLoadFailure defect,
      ImportTestResponse response,
      boolean isDisabled) {
    Optional<BuildFailureHint> settingsHint = advisor().suggestSettings(defect, source);
    WheelLoadResult result =
        new WheelLoadResult(
            WheelLoadResult.Status.FAILS,
            defect.toString(),
            response.importedModules(),
            settingsHint.flatMap(BuildFailureHint::suggestedSettings));
    String summary = "the built wheel does not load";
    if (system.rules().requiresLoadTest() && !isDisabled) {
      Message failure =
          Message.of(system.buildStrategy().describeFailure(summary)).withCause(defect.toString());
      Message message =
          settingsHint
              .map(hint -> hint.addTo(failure))
              .orElseGet(() -> failure.withHints(advisor().manualFixHints(defect, source)));
      Problem problem =
          new Problem.BuildFailed(
              source.subject(), message, List.of(), response.logPath(), result.advice());
      return new Verdict(result, Optional.of(problem));
    }
    List<Hint> hints =
        isDisabled
            ? List.of(BuildHints.TEST_MANUALLY)
            : switch (defect.kind()) {
              case SYNTAX, BREAKS_OTHER -> advisor().manualFixHints(defect, source);
              default ->
                  List.of(
                      BuildHints.hermeticUpgrade("to use conda-forge's libraries"),
                      SdistFinder.onlyBinaryHint(source.name().toString()));
            };
    listener.warn(
        Message.of(summary).at(source.subject()).withCause(defect.toString()).withHints(hints));
    return new Verdict(result, Optional.empty());
  }

  /// Whether the module that the import could not find has the name of an executable in the wheel.
  /// An example is `uwsgi`: that module exists only inside the running executable.
  private boolean lacksModuleOfOwnProgram(WheelLoadFailure failure, BuiltWheel wheel) {
    if (failure.kind() != WheelLoadFailure.Kind.DEPENDENCY) {
      return false;
    }
    try (ZipFile zip = new ZipFile(store.verifiedPath(wheel.digest()).toFile())) {
      Optional<? extends ZipEntry> program =
          zip.stream()
              .filter(entry ->
                  WheelPath.mayBeScript(entry.getName())
                      && entry.getName().endsWith("/" + failure.detail()))
              .findFirst();
      return program.isPresent() && MachineCode.isElf(zip.getInputStream(program.get()));
    } catch (IOException _) {
      return false;
    }
  }

  /// Tests that a wheel downloaded from the index can be imported, and warns if it cannot. By
  /// default, pure Python wheels are skipped.
  public void testPublished(WheelName name, Digest wheel) throws InterruptedException {
    Release release = name.release();
    Optional<List<String>> imports = importTest.configuredImports(release);
    if (OperatingSystem.current() != OperatingSystem.LINUX
        || imports
            .map(List::isEmpty)
            .orElseGet(() ->
                !WheelContents.read(store.verifiedPath(wheel))
                    .orElse(WheelContents.UNKNOWN)
                    .hasMachineCode())) {
      return;
    }
    if (ImportTestRunner.isTooLarge(wheel, wheels.resolveDependencies(release, wheel))) {
      String limit = ProblemFormatter.formatMegabytes(ImportTestRunner.MAX_TOTAL_WHEEL_BYTES);
      reportSkipped(
          release, "it is larger than " + limit + " with its dependencies", Severity.NOTE);
      return;
    }
    ImportTestResponse response =
        importTest.runWithUndeclaredImports(
            WheelUnderTest.ofPublished(release, wheel, imports), wheels);
    DependencyWheelFinder.Dependencies dependencies = response.dependencies();
    listener.onEvent(new ProgressEvent.Waiting(release.displayName()));
    response.skipReason().ifPresent(reason -> reportSkipped(release, reason, Severity.NOTE));
    if (response.failures().isEmpty()) {
      return;
    }
    WheelLoadFailure failure = response.failures().getFirst();
    String cause = failure + describeMissing(dependencies);
    if (severity(failure, dependencies.missing().isEmpty()) == Severity.NOTE) {
      reportSkipped(release, cause, Severity.NOTE);
      return;
    }
    listener.warn(
        Message.of(release.displayName() + ": the published wheel does not load")
            .withCause(cause)
            .withDetail("wheel: " + name.fileName())
            .withHints(BuildHints.TEST_MANUALLY));
  }

  /// Tests a wheel on a different Python version than it was built with. For example, an abi3 wheel
  /// built with 3.12 should also import on 3.13. Returns an error if the import crashes or reports
  /// an undefined symbol.
  public Optional<Problem> testOnOtherPython(Path wheel) throws InterruptedException {
    Release release = WheelName.of(wheel).release();
    Optional<List<String>> imports = importTest.configuredImports(release);
    if (imports.filter(List::isEmpty).isPresent()) {
      return Optional.empty();
    }
    ImportTestResponse response =
        importTest.runWithUndeclaredImports(
            WheelUnderTest.ofPublished(release, wheels.cache(wheel), imports), wheels);
    listener.onEvent(new ProgressEvent.Waiting(release.displayName()));
    String python = "Python " + system.python().target().python();
    Optional<WheelLoadFailure> defect =
        response.failures().stream()
            .filter(failure ->
                failure.kind() == WheelLoadFailure.Kind.CRASH
                    || failure.kind() == WheelLoadFailure.Kind.SYMBOL)
            .findFirst();
    if (defect.isEmpty()) {
      reportInconclusive(release, response, Severity.WARNING, " in " + python);
    }
    return defect.map(failure ->
        new Problem.BuildFailed(
            release.displayName(),
            Message.of("its wheel, built with another Python, does not load in " + python)
                .withCause(failure.toString())
                .withHints(
                    Hint.of("upgrade the package"),
                    SdistFinder.onlyBinaryHint(release.name().value())),
            List.of(),
            response.logPath(),
            Optional.empty()));
  }

  private static String describeMissing(DependencyWheelFinder.Dependencies dependencies) {
    return dependencies.missing().isEmpty()
        ? ""
        : " (tested without "
            + ProblemFormatter.abbreviateList(
                dependencies.missing().stream().map(ProjectName::value).toList(), 5)
            + ")";
  }

  /// The severity of the message that says a wheel's import test was skipped.
  private enum Severity {
    NOTE,
    WARNING
  }

  /// Returns `NOTE` if the import was bound to fail, because the sandbox lacks a system library or
  /// a dependency. Returns `WARNING` otherwise.
  private static Severity severity(WheelLoadFailure failure, boolean hasAllDependencies) {
    boolean isExpected =
        failure.kind() == WheelLoadFailure.Kind.SYSTEM_LIBRARY
            || (failure.lacksDependency() && !hasAllDependencies);
    return isExpected ? Severity.NOTE : Severity.WARNING;
  }

  /// Returns the warning for an import test that was unexpectedly inconclusive.
  public static Message untestedWarning(String subject) {
    return Message.of(
        "could not confirm that " + subject + " can be imported", BuildHints.TEST_MANUALLY);
  }

  /// Returns the note for an import test that was inconclusive for an expected reason, such as a
  /// missing GPU driver.
  public static String untestedNote(String subject, String reason) {
    return untestedWarning(subject).summary() + ": " + reason;
  }

  /// Reports an import test that was skipped, or that failed without proving the wheel broken.
  ///
  /// @param failureSuffix text to append to the import error, such as ` in Python 3.13`
  private void reportInconclusive(
      Release release, ImportTestResponse response, Severity skipSeverity, String failureSuffix) {
    response.skipReason().ifPresent(reason -> reportSkipped(release, reason, skipSeverity));
    if (!response.failures().isEmpty()) {
      WheelLoadFailure failure = response.failures().getFirst();
      boolean hasAllDependencies = response.dependencies().missing().isEmpty();
      reportSkipped(release, failure + failureSuffix, severity(failure, hasAllDependencies));
    }
  }

  private Verdict notTried(
      Release release, String reason, List<String> importedModules, Severity severity) {
    reportSkipped(release, reason, severity);
    return new Verdict(
        new WheelLoadResult(WheelLoadResult.Status.NOT_TRIED, reason, importedModules),
        Optional.empty());
  }

  private void reportSkipped(Release release, String reason, Severity severity) {
    if (severity == Severity.NOTE) {
      listener.note(untestedNote(release.displayName(), reason));
    } else {
      Message message = untestedWarning(release.displayName()).withCause(reason);
      listener.warn(
          message.withDetails(
              system.rules().defaults(system.python().target().platform()).reasons(release).stream()
                  .limit(1)
                  .toList()));
    }
  }

  /// Returns true if an import failed because the wheel is broken, rather than because of the test
  /// environment.
  private boolean isWheelDefect(
      WheelLoadFailure failure,
      boolean hasAllDependencies,
      SourcePackage source,
      WheelContents published) {
    return switch (failure.kind()) {
      case CRASH, EMBEDS_PYTHON, SYMBOL, SYNTAX -> true;
      // A missing shared library might belong to a dependency that was not installed for this test.
      // So the wheel counts as broken only if all dependencies were installed, or if the wheel is
      // supposed to contain the libraries that it needs.
      case LIBRARY -> hasAllDependencies || system.bundlesLibraries();
      case SHARED_SYMBOL, LOADER, BREAKS_OTHER -> hasAllDependencies;
      case OPENED_LIBRARY ->
          published.hasLibrary(failure.detail())
              || advisor().findPinnedLibrary(failure, source).isPresent();
      case DEPENDENCY ->
          published.hasModule(failure.detail()) || failure.detail().equals(failure.location());
      case OWN_MODULE ->
          published.files().isEmpty() ? hasAllDependencies : published.hasModule(failure.detail());
      case SYSTEM_LIBRARY, NEEDS_HOST, TIMEOUT, IMPORT_ERROR, ERROR -> false;
    };
  }

  private WheelLoadFixAdvisor advisor() {
    return new WheelLoadFixAdvisor(system, logs);
  }
}
