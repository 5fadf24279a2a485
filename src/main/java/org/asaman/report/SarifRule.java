package org.asaman.report;

import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;

/// A SARIF rule: the title, description and help that GitHub code scanning shows for one type of
/// finding.
record SarifRule(String id, String title, String description, String help) {
  static final SarifRule LOOSENED_SETTING =
      new SarifRule(
          "loosened-setting",
          "The change adds or loosens a setting",
          "A change can make its own wheels pass, by accepting a finding or changing a setting.",
          "This does not fail the run. Check in the review that the setting is intended. "
              + referToManual("loosened-setting"));
  static final SarifRule OFFLINE =
      create("offline", "An offline run proves less than one that can ask the indexes.");
  static final SarifRule UNCONFIRMED =
      create("unconfirmed", "Too few of the builders that you trust confirm the result.");

  static SarifRule forFindingType(FindingType findingType) {
    return create(
        findingType.toString(),
        switch (findingType) {
          // These types need a generic description, because their usual message depends on the
          // individual finding.
          case NEW_IN_UPDATE -> "The release can do something that the one before could not.";
          case OTHER_BUILDER -> "A file is different for another builder.";
          case OTHER_COMPILER, ARCHIVE, UNNAMED -> "A rebuild produces different bytes.";
          default ->
              "A file "
                  + VerificationMessageFormatter.describeFinding(
                      VerificationFinding.of(findingType, ""))
                  + ".";
        });
  }

  static SarifRule forRepositoryFailure(GitRepositoryCheckResult.ProblemReason reason) {
    return create(
        reason.toString(),
        "The release is not verified against its repository: "
            + new GitRepositoryCheckResult.RepositoryProblem(reason, "").describe()
            + ".");
  }

  /// Returns the SARIF rule for a failure of a whole wheel, as opposed to one file in the wheel.
  ///
  /// @param label the wheel's verification result, such as `unknown`
  static SarifRule forResultLabel(VerificationResultLabel label) {
    return create(
        label.toString(), "The result is " + label + ", which your settings do not accept.");
  }

  private static String referToManual(String id) {
    return "In asaman's manual: " + FindingTypeDocumentation.formatManualLink(id);
  }

  private static SarifRule create(String id, String description) {
    return new SarifRule(
        id,
        "A wheel needs a look: " + id.replace('-', ' '),
        description,
        FindingTypeDocumentation.findById(id)
            .map(documentation -> documentation.meaningAndAdvice() + " " + referToManual(id))
            .orElse(
                description
                    + " Run `asaman verify` with `-v` to see more "
                    + "or with `--accept` to accept a finding that you have reviewed."));
  }
}
