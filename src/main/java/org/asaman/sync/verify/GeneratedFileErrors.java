package org.asaman.sync.verify;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.MismatchOrFailureCause;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelToSdistStageResult;
import org.asaman.proof.result.WheelVerificationResult;

/// Collects the errors in generated files. Unlike findings in wheels, users cannot ignore them.
final class GeneratedFileErrors {

  private final List<WheelVerificationResult> results = new ArrayList<>();

  void add(Path file, String problem) {
    results.add(
        WheelVerificationResult.ofSyncOutputMismatch(
            DistributionFileId.ofName(DisplayTextSanitizer.escape(file.toString())), problem));
  }

  void add(Path file, Problem problem) {
    add(
        file,
        problem instanceof Problem.Outdated(_, Message message, List<String> differences)
            ? message
                .withSummary(
                    message.summary()
                        + (differences.isEmpty()
                            ? ""
                            : " (" + ProblemFormatter.abbreviateList(differences, 3) + ")"))
                .oneLine()
            : ProblemFormatter.oneLine(problem));
  }

  void add(Release release, String problem) {
    results.add(
        WheelVerificationResult.ofSyncOutputMismatch(DistributionFileId.of(release), problem));
  }

  /// Records a wheel that an earlier sync left behind. Nothing is wrong with its content, but the
  /// folder is not ready for an installer.
  void addOutdated(Path wheel) {
    results.add(
        WheelVerificationResult.of(
            DistributionFileId.ofName(DisplayTextSanitizer.escape(wheel.toString())),
            WheelToSdistStageResult.of(
                WheelMatchLevel.UNKNOWN,
                "is outdated: git ignores it, and it belongs to an earlier sync; run asaman sync",
                List.of(MismatchOrFailureCause.NOT_IN_PLAN),
                List.of(),
                List.of())));
  }

  /// Records that a rebuilt wheel's hash differs from the one in the verified file.
  void addWrongHash(WheelWithBuildRecord rebuilt, Path verifiedFile) {
    results.add(
        WheelVerificationResult.of(
            DistributionFileId.of(rebuilt.name(), rebuilt.digest().hash()),
            WheelToSdistStageResult.of(
                WheelMatchLevel.DIFFERS,
                "%s lists another hash than its source gives, so do not install it; find out who changed that file, delete the lines of %s there, and run asaman sync"
                    .formatted(verifiedFile, rebuilt.name().name()),
                List.of(MismatchOrFailureCause.NOT_IN_PLAN),
                List.of(),
                List.of())));
  }

  List<WheelVerificationResult> results() {
    return List.copyOf(results);
  }
}
