package org.asaman.gate.facts;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Version;

/// Text to quote in the message of a verification finding, such as a line that was added to a file.
/// The text may come from a malicious package.
public sealed interface VerificationFindingDetail {
  String text();

  /// The first line of a published file that does not come from the package's source.
  record AddedLine(String text) implements VerificationFindingDetail {}

  /// The path of a second file that a finding's message mentions, such as the sdist file that a
  /// wheel file was copied or generated from, or another file that is installed at the same path.
  record RelatedFilePath(String text) implements VerificationFindingDetail {}

  /// A requirement, entry point or setting that differs between the published package and its
  /// source.
  ///
  /// @param reason a stable code for the difference. If present, it identifies the finding instead
  ///   of `text`, so that `text` can be reworded
  record ChangedDeclaration(String text, Optional<CodedReason> reason)
      implements VerificationFindingDetail {
    public ChangedDeclaration(String text) {
      this(text, Optional.empty());
    }
  }

  /// Describes something that the published file can do but the rebuilt file or previous release
  /// cannot, such as loading an additional library.
  record NewCapability(String text) implements VerificationFindingDetail {}

  /// Risky behavior that an update adds to a package's Python code. `text` is a whole sentence,
  /// such as `importing demo now starts a process`.
  ///
  /// @param line the number of the line that causes the behavior, starting at 1
  /// @param code the text of that line, shortened and escaped for display
  /// @param way the statement that sets off the behavior, followed by the risky call that it leads
  ///   to. Contains only the call if both are on the same line
  /// @param functions the first function names in the call chain from that statement to the risky
  ///   call
  /// @param change a sentence that says how the code differs from the previous release
  record NewBehavior(
      String text,
      int line,
      String code,
      List<SourceLine> way,
      List<String> functions,
      String change)
      implements VerificationFindingDetail {}

  /// Why a young release must wait, and for how long.
  ///
  /// @param obstacle says why asaman cannot vouch for the release, such as `demo/cli.py now starts
  ///   a process`
  /// @param lock the file that pins the release
  /// @param older the newest earlier version that is old enough, if there is one
  record Wait(
      Instant uploadTime, Duration cooldown, String obstacle, Path lock, Optional<Version> older)
      implements VerificationFindingDetail {
    @Override
    public String text() {
      return "is younger than " + ProblemFormatter.formatPeriod(cooldown) + ", and " + obstacle;
    }

    public Instant end() {
      return uploadTime.plus(cooldown);
    }
  }

  /// A line of a Python module.
  ///
  /// @param code the line, shortened and escaped for display
  record SourceLine(String path, int number, String code) {}

  /// The name of a trusted third party that rebuilt the wheel and got a different file.
  record BuilderName(String text) implements VerificationFindingDetail {}

  /// The name of the rule that judged a difference harmless, such as `version-file` for a generated
  /// `_version.py`.
  record HarmlessDifferenceRuleName(String text) implements VerificationFindingDetail {}

  /// A free-text explanation, such as the reason why a file could not be checked.
  record Remark(String text) implements VerificationFindingDetail {}
}
