package org.asaman.apps.report;

import java.util.List;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;

/// What code scanning shows beside all results of one kind.
record SarifRule(String id, String title, String description, String help) {
  static final SarifRule LOOSENED =
      new SarifRule(
          "loosened-setting",
          "The change adds or loosens a setting",
          "A change can allow its own wheels, with an exception, a decision or another setting.",
          "This fails no run. Check in the review that the setting is meant. "
              + FindingTypeDocumentation.links(List.of("loosened-setting")));
  static final SarifRule UNCONFIRMED =
      of("unconfirmed", "Too few of the builders that you trust confirm the result.");

  static SarifRule of(FindingType rule) {
    return of(
        rule.toString(),
        switch (rule) {
          // Reports word these by the facts of each finding.
          case NEW_IN_UPDATE -> "The release can do something that the one before could not.";
          case OTHER_BUILDER -> "A file is different for another builder.";
          case OTHER_COMPILER, ARCHIVE, UNNAMED -> "A rebuild gives other bytes.";
          default ->
              "A file " + ResultAndFindingFormatter.what(VerificationFinding.of(rule, "")) + ".";
        });
  }

  static SarifRule of(GitRepositoryCheckResult.Reason reason) {
    return of(
        reason.toString(),
        "The release is not verified against its repository: "
            + new GitRepositoryCheckResult.Obstacle(reason, "").sentence()
            + ".");
  }

  /// For a wheel as a whole.
  ///
  /// @param word its result, such as `unknown`
  static SarifRule ofResult(VerificationResultLabel word) {
    return of(word.toString(), "The result is " + word + ", which your settings do not accept.");
  }

  private static SarifRule of(String id, String description) {
    return new SarifRule(
        id,
        "A wheel needs a look: " + id.replace('-', ' '),
        description,
        FindingTypeDocumentation.of(id)
            .map(guide -> guide.text() + " " + FindingTypeDocumentation.links(List.of(id)))
            .orElse(
                description
                    + " Run asaman verify with -v to see more. "
                    + VerificationFailureHints.ACCEPT));
  }
}
