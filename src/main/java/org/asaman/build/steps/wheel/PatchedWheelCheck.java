package org.asaman.build.steps.wheel;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.patch.WheelFiles;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;

/// Reports how a package's patches were applied. Rejects the wheel if a change was skipped because
/// it did not apply, and the wheel installs the affected file. Old lock entries that use the
/// lenient patch parser are exempt here, and left to `PatchCheck`.
record PatchedWheelCheck(SourcePackage source, ProgressListener listener) {
  /// Points to the patches if they may be why a wheel is invalid. An upstream commit can also raise
  /// the version.
  AsamanException explain(AsamanException error) {
    return source.patchReports().isEmpty() || !(error.problem() instanceof Problem.BadWheel)
        ? error
        : BuildLogReporter.errorWithoutLog(
            source,
            Message.of("the patched source gives an invalid wheel")
                .withCause(ProblemFormatter.message(error.problem()).withoutHints())
                .withHints(
                    Hint.of("if a patch changes the package's version or name, remove that hunk")));
  }

  void run(Path wheel, WheelName name) {
    Supplier<WheelFiles> files = new Lazy<>(() -> WheelFiles.read(wheel, name));
    for (PatchReport report : source.patchReports()) {
      List<String> skippedPaths = new ArrayList<>();
      for (PatchReport.SkippedFile file : report.skippedFiles()) {
        Optional<String> installedPath = files.get().findSkipped(file);
        if (installedPath.isEmpty()) {
          skippedPaths.add(file.path());
        } else if (!source.config().readsPatchesLeniently()) {
          throw installedError(report, file, installedPath.get());
        }
      }
      if (!skippedPaths.isEmpty()) {
        listener.note(
            Message.of("skipped the changes of '" + report.patch() + "' to these files")
                .at(source.subject())
                .withCause(
                    "they do not fit this version, and the wheel does not install these files")
                .withDetails(skippedPaths));
      }
      if (!report.inexactHunks().isEmpty()) {
        listener.note(
            Message.of("applied '" + report.patch() + "', although nearby lines differ")
                .at(source.subject())
                .withAbbreviatedDetails(report.inexactHunks())
                .withHints(
                    Hint.of("check that the fix needs no earlier commit that this version lacks")));
      }
      if (!report.movedFiles().isEmpty()) {
        listener.note(
            Message.of("the source has other paths than '" + report.patch() + "'")
                .at(source.subject())
                .withAbbreviatedDetails(
                    report.movedFiles().entrySet().stream()
                        .map(file -> file.getKey() + " -> " + file.getValue())
                        .toList()));
      }
      if (!report.doubts().isEmpty()) {
        listener.warn(
            Message.of(
                    "'" + report.patch() + "' may not do what you expect",
                    Hint.of(
                        "adapt the patch to this version, or remove it if this version has the fix"))
                .at(source.subject())
                .withDetails(report.doubts()));
      }
    }
  }

  private AsamanException installedError(
      PatchReport report, PatchReport.SkippedFile file, String installedPath) {
    return BuildLogReporter.errorWithoutLog(
        source,
        Message.of("the change of '%s' to %s does not fit".formatted(report.patch(), file.path()))
            .withCause(
                "it cannot be skipped, because the wheel installs "
                    + (file.sourceFiles().isEmpty() ? "its directory" : installedPath))
            .withOutput(file.conflict())
            .withHints(
                Hint.of(
                    "adapt that part of the patch to this version, or remove it if the fix does not need it")));
  }
}
