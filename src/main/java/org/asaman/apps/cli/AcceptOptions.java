package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.asaman.apps.report.Report;
import org.asaman.engine.store.WholeFile;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.config.AcceptedFile;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.policy.Acceptance;
import org.asaman.proof.policy.Objection;
import org.asaman.proof.policy.Policy;
import org.asaman.proof.policy.Verification;
import picocli.CommandLine.Option;

/// `--accept`: writes the project's decisions on what a run found.
final class AcceptOptions {
  @Option(
      names = "--accept",
      description =
          "Accept findings, and write them to " + AcceptedFile.NAME + ". Asks about each package.")
  boolean enabled;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "With --accept: accept every finding for this reason, without asking.")
  Optional<String> reason = Optional.empty();

  void checkUsage(List<String> targets) {
    refuseIf(reason.isPresent() && !enabled, "--reason needs --accept", "add it");
    refuseIf(
        reason.filter(text -> !VerifyConfig.isReason(text)).isPresent(),
        "--reason is empty",
        "say why you accept the findings");
    refuseIf(
        enabled && reason.isEmpty() && (targets.contains("-") || !Console.hasKeyboard()),
        "--accept asks about each package, and there is no terminal",
        "pass --reason TEXT to accept everything");
  }

  /// Returns the run as the new decisions judge it.
  ///
  /// @param elsewhere whether an input that the run did not read may install a package
  Verification run(
      Acceptance acceptance, Path file, Predicate<ProjectName> elsewhere, Console console) {
    Policy policy = acceptance.policy();
    AcceptDialog dialog =
        new AcceptDialog(console, new BufferedReader(new InputStreamReader(System.in, UTF_8)));
    List<Accepted> all = new ArrayList<>();
    Set<ProjectName> undecided = new HashSet<>();
    for (Report release : Report.of(acceptance.withoutCache()).byPackage()) {
      List<Objection> open = Acceptance.open(release.run().entries());
      if (!open.isEmpty() && !dialog.hasEnded()) {
        ProjectName name = ProjectName.of(release.run().results().getFirst().artifact().name());
        List<Accepted> added =
            reason
                .map(text -> open.stream().map(one -> one.accept(name, text)).toList())
                .orElseGet(() -> dialog.ask(name, release, open));
        all.addAll(added);
        if (added.isEmpty()) {
          undecided.add(name);
        }
        // An answer is kept even if the user stops at the next question.
        write(file, reason.isEmpty() ? added : List.of(), Set.of());
      }
    }
    // An open finding is shown against the decision that it would replace.
    Set<Accepted> dropped =
        dialog.hasEnded() ? Set.of() : acceptance.obsolete(elsewhere.or(undecided::contains));
    dropped.stream()
        .map(one -> "dropped, as it no longer applies: " + one.name() + ": " + one.what())
        .sorted()
        .forEach(console::note);
    write(file, reason.isEmpty() ? List.of() : all, dropped);
    console.note(
        all.isEmpty() && dropped.isEmpty()
            ? "no decision was added or dropped"
            : "wrote "
                + file
                + ": added "
                + Wording.count(all.size(), "decision")
                + ", dropped "
                + dropped.size()
                + "; commit it");
    return new Policy(policy.require(), policy.config().with(AcceptedFile.read(file).decisions()))
        .decide(acceptance.run().results(), acceptance.run().coverage());
  }

  private static void write(Path file, List<Accepted> added, Set<Accepted> dropped) {
    if (!added.isEmpty() || !dropped.isEmpty()) {
      byte[] text = AcceptedFile.read(file).changed(added, dropped).getBytes(UTF_8);
      try {
        WholeFile.write(file, out -> out.write(text));
      } catch (IOException e) {
        throw AsamanException.badFile(
            file, "cannot be written", e, "check its folder's permissions");
      }
    }
  }
}
