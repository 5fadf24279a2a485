package org.asaman.apps.report;

import java.util.List;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;

/// What code scanning shows beside all results of one kind.
record SarifRule(String id, String title, String description, String help) {
  static final SarifRule LOOSENED =
      new SarifRule(
          "loosened-setting",
          "The change adds or loosens a setting",
          "A change can allow its own wheels, with an exception, a decision or another setting.",
          "This fails no run. Check in the review that the setting is meant. "
              + RuleGuide.links(List.of("loosened-setting")));
  static final SarifRule UNCONFIRMED =
      of("unconfirmed", "Too few of the builders that you trust confirm the result.");

  static SarifRule of(Rule rule) {
    return of(
        rule.toString(),
        switch (rule) {
          // Reports word these by the facts of each finding.
          case NEW_IN_UPDATE -> "The release can do something that the one before could not.";
          case OTHER_BUILDER -> "A file is different for another builder.";
          case OTHER_COMPILER, ARCHIVE, UNNAMED -> "A rebuild gives other bytes.";
          default -> "A file " + ResultText.what(Finding.of(rule, "")) + ".";
        });
  }

  static SarifRule of(RepositoryOutcome.Reason reason) {
    return of(
        reason.toString(),
        "The release is not verified against its repository: "
            + new RepositoryOutcome.Obstacle(reason, "").sentence()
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
        RuleGuide.of(id)
            .map(guide -> guide.text() + " " + RuleGuide.links(List.of(id)))
            .orElse(description + " Run asaman verify with -v to see more. " + Advice.ACCEPT));
  }
}
