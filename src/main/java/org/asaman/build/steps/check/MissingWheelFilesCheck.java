package org.asaman.build.steps.check;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;

/// Detects files that are missing from a built wheel, by comparing its file list with that of the
/// wheel on the package index. Many builds silently omit modules that they cannot compile.
public final class MissingWheelFilesCheck implements WheelCheck<NewWheel> {
  private static final int MAX_LISTED_FILES = 8;

  private final List<MissingLibraries> libraryOmissions = new CopyOnWriteArrayList<>();

  private final List<Message> warnings = new CopyOnWriteArrayList<>();
  private final TargetSystem system;
  private final MissingWheelFilesAdvisor advisor;

  public MissingWheelFilesCheck(NewWheelChecker.Context context) {
    this.system = context.system();
    this.advisor = new MissingWheelFilesAdvisor(context.store(), system, context.logs());
  }

  /// Rejects an empty wheel if the published wheel has files. Collects the missing shared libraries
  /// for [#finish].
  @Override
  public Optional<Problem> check(NewWheel newWheel) {
    BuiltWheel wheel = newWheel.built();
    if (newWheel.published().files().isEmpty()) {
      warnOfFailedExtension(wheel)
          .or(() -> advisor.warnOfSkippedProgram(wheel))
          .ifPresent(warnings::add);
      return Optional.empty();
    }
    WheelContentsComparison comparison = newWheel.comparison().orElseThrow();
    List<String> missingFiles = comparison.missingFiles();
    if (!missingFiles.isEmpty() && comparison.isBuiltWheelEmpty()) {
      return Optional.of(
          new Problem.BuildFailed(
              wheel.source().subject(),
              Message.of("its wheel is empty, but the published wheel has files")
                  .withCause(advisor.diagnoseMissingFiles(wheel, missingFiles))
                  .withDetail(
                      "missing: "
                          + ProblemFormatter.abbreviateList(missingFiles, MAX_LISTED_FILES)),
              List.of(),
              "",
              Optional.empty(),
              /* sourceIncomplete= */ true));
    }
    // Warn if an optional extension failed to compile, except in two cases. If an extension module
    // of the published wheel is missing, another warning already quotes the error. A hermetic build
    // without a compiler is meant to skip extensions, because the package's published wheels are
    // all pure Python.
    if (missingFiles.stream().noneMatch(MachineCode::isExtensionModule)
        && (!system.bundlesLibraries() || wheel.source().pins().hasCompiler())) {
      warnOfFailedExtension(wheel).ifPresent(warnings::add);
    }
    PackageBuildConfig config = wheel.source().config();
    // With `system-libraries`, report no missing libraries. A system library loads its dependencies
    // from the system too, so the wheel need not bundle them.
    boolean usesSystemLibraries =
        system.rules().bundlesExtraFiles()
            && !config.get(PackageSettings.SYSTEM_LIBRARIES).orElse(List.of()).isEmpty();
    List<String> missingLibraries = usesSystemLibraries ? List.of() : comparison.missingLibraries();
    Supplier<WheelContents> pinnedLibraries =
        new Lazy<>(() ->
            WheelContents.ofPaths(
                system.libraryInspector(wheel.source().pins()).readCondaLibraryOwners().keySet()));
    missingLibraries.stream()
        .collect(
            Collectors.groupingBy(library ->
                advisor.diagnoseMissingLibrary(
                    wheel, comparison.built(), pinnedLibraries, library)))
        .forEach((diagnosis, names) ->
            libraryOmissions.add(
                new MissingLibraries(
                    wheel.subject(),
                    ProblemFormatter.abbreviateList(names, 3 * MAX_LISTED_FILES),
                    diagnosis)));
    newWheel.setResults(
        newWheel.results().withComparison(missingFiles, missingLibraries, newWheel.published()));
    return Optional.empty();
  }

  private Optional<Message> warnOfFailedExtension(BuiltWheel wheel) {
    return advisor
        .diagnoseFailedExtension(wheel)
        .map(diagnosis ->
            Message.of("the wheel may be slower or lack a feature")
                .at(wheel.subject())
                .withCause(diagnosis));
  }

  /// Prints the collected warnings, and one note per cause of missing shared libraries.
  @Override
  public void finish(ProgressListener listener) {
    warnings.stream()
        .distinct()
        .sorted(Comparator.comparing(Message::summary))
        .forEach(listener::warn);
    MissingLibraries.groupByCause(libraryOmissions).forEach(listener::note);
  }
}
