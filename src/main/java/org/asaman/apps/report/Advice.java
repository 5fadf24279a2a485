package org.asaman.apps.report;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ShellTokenizer;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Screening;
import org.asaman.proof.recipe.InputsUsed;

/// What to do about some failures.
///
/// @param rebuild how to get a rebuild, if that may explain one
/// @param hints settings that help with a repository
/// @param rules the ids of the rules and causes behind them, the worst first
/// @param accept whether one can be accepted
record Advice(Optional<String> rebuild, Set<String> hints, Set<String> rules, boolean accept) {
  static final String ACCEPT =
      "To accept a finding after a look, run asaman verify again with --accept.";

  static Advice on(List<WheelGroup> failures) {
    Set<String> hints = new LinkedHashSet<>();
    Set<String> rules = new LinkedHashSet<>();
    for (WheelGroup group : failures) {
      group.files().forEach(file -> rules.add(file.rule().toString()));
      group.obstacles().forEach(one -> rules.add(one.reason().toString()));
      group.obstacles().forEach(one -> hints.add(hint(one.reason())));
      if (group.files().isEmpty() && group.repository().isEmpty()) {
        group.first().outcome().causes().forEach(cause -> rules.add(cause.toString()));
      }
    }
    hints.remove("");
    rules.removeIf(id -> RuleGuide.of(id).isEmpty());
    boolean accept = failures.stream().anyMatch(one -> !one.decision().review().open().isEmpty());
    return new Advice(
        failures.stream().flatMap(group -> rebuildHint(group).stream()).findFirst(),
        hints,
        rules,
        accept);
  }

  static Optional<String> rebuildHint(WheelGroup group) {
    String command =
        group.first().hasInputs(InputsUsed.Kind.PUBLISHED)
            ? "with a compiler installed, run asaman verify "
                + group
                    .first()
                    .artifact()
                    .release()
                    .map(ShellTokenizer::quote)
                    .orElse("NAME==VERSION")
                + ". If that matches, accept the finding."
            : "run asaman verify without --quick.";
    return Optional.of("A rebuild may explain it: " + command).filter(_ -> rebuildMayHelp(group));
  }

  private static boolean rebuildMayHelp(WheelGroup group) {
    return group.word() == VerificationResultLabel.UNEXPLAINED
        || (group.repository().isPresent()
            && group.first().outcome() instanceof Screening
            && !group.files().stream().allMatch(Finding::expected));
  }

  private static String hint(RepositoryOutcome.Reason reason) {
    return switch (reason) {
      case NO_REPOSITORY, OTHER_REPOSITORY ->
          "If you know the right repository, add NAME = \"URL\" to [tool.asaman.verify.repositories].";
      case HOST_NOT_ALLOWED ->
          "If you trust the host, add it to repository-hosts in [tool.asaman.verify].";
      case UNREACHABLE, SUBMODULE ->
          "A failed fetch is not remembered: check that git reaches the host, and run again.";
      default -> "";
    };
  }
}
