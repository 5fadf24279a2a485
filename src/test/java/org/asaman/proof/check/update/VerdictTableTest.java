package org.asaman.proof.check.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.proof.check.update.VerdictTable.Clause;
import org.asaman.proof.result.UpdateOutcome;
import org.asaman.proof.result.UpdateReason;
import org.junit.jupiter.api.Test;

final class VerdictTableTest {
  /// Each line has a reason, and the facts of a file that must get it.
  private static final String EXAMPLES =
      """
      tripwire: SETS_OFF_TRIPWIRE PATCHED EQUALS_COMMIT
      patch: PATCHED NEW_STARTUP_FILE DIFFERS
      startup-file: NEW_STARTUP_FILE EQUALS_COMMIT
      no-commit: EQUALS_SDIST
      unconfirmed-repository: UNCONFIRMED_REPOSITORY EQUALS_COMMIT
      unexplained: UNCONFIRMED_REPOSITORY DIFFERS
      unreadable-module: UNREADABLE_MODULE EQUALS_COMMIT
      unexplained: UNREADABLE_MODULE DIFFERS
      commit: EQUALS_COMMIT
      rule: MEETS_RULE
      built: BUILT_FROM_COMMIT
      no-effect: HAS_NO_EFFECT
      not-built: DIFFERS UNUSED_SDIST_FILE SDIST_IS_SPARE
      unexplained: DIFFERS UNUSED_SDIST_FILE
      unexplained: DIFFERS SDIST_IS_SPARE
      hides-module: DIFFERS HIDES_MODULE EQUALS_OLD
      hides-module: DIFFERS HIDES_MODULE MACHINE_CODE HAD_MACHINE_CODE
      unchanged: DIFFERS EQUALS_OLD
      unexplained: DIFFERS EQUALS_OLD SOURCE_CHANGED
      machine-code: DIFFERS MACHINE_CODE HAD_MACHINE_CODE
      unexplained: DIFFERS HAD_MACHINE_CODE
      first-machine-code: DIFFERS MACHINE_CODE
      machine-code-source: DIFFERS BESIDE_MACHINE_CODE UNUSED_SDIST_FILE
      unread-submodule: DIFFERS IN_UNREAD_SUBMODULE WAS_GENERATED CAN_DO_NOTHING_NEW
      machine-code-source: DIFFERS BESIDE_MACHINE_CODE ADDED_COMPILER_INPUT WAS_GENERATED
      unexplained: DIFFERS ADDED_COMPILER_INPUT WAS_GENERATED
      unexplained: DIFFERS BESIDE_MACHINE_CODE WAS_GENERATED
      unexplained: DIFFERS BESIDE_MACHINE_CODE ADDED_COMPILER_INPUT
      never-loaded: DIFFERS NEVER_LOADED WAS_GENERATED CAN_DO_NOTHING_NEW
      generated: DIFFERS WAS_GENERATED CAN_DO_NOTHING_NEW
      unexplained: DIFFERS CAN_DO_NOTHING_NEW
      new-generated: DIFFERS LIKE_GENERATED_FILES
      missing-file: HAS_NO_FILE
      unread-wheel: UNREAD_WHEEL
      unexplained: DIFFERS
      """;

  /// Returns the examples that get another reason from these clauses, or none.
  private static List<String> findWrongExamples(List<Clause> clauses) {
    return EXAMPLES
        .lines()
        .filter(line -> {
          String[] parts = line.split(": ", 2);
          Set<Fact> facts =
              Stream.of(parts[1].split(" ")).map(Fact::valueOf).collect(Collectors.toSet());
          return !clauses.stream()
              .filter(clause -> clause.fits(facts))
              .findFirst()
              .map(clause -> clause.reason().toString())
              .equals(Optional.of(parts[0]));
        })
        .toList();
  }

  @Test
  void givesEachExampleItsReason() {
    assertThat(findWrongExamples(VerdictTable.CLAUSES)).isEmpty();
  }

  @Test
  void stopsAFileOfWhichNothingIsKnown() {
    assertThat(VerdictTable.decide(Set.of()).outcome()).isEqualTo(UpdateOutcome.STOPPED);
  }

  @Test
  void hasAnExampleThatNeedsEachClauseAndEachCondition() {
    for (int i = 0; i < VerdictTable.CLAUSES.size(); i++) {
      List<Clause> clauses = new ArrayList<>(VerdictTable.CLAUSES);
      Clause clause = clauses.remove(i);
      assertThat(findWrongExamples(clauses)).as("without %s", clause).isNotEmpty();
      clauses.add(i, clause);
      for (Fact fact : Fact.values()) {
        if (clause.required().contains(fact) || clause.excluded().contains(fact)) {
          clauses.set(
              i,
              new Clause(
                  clause.reason(),
                  without(clause.required(), fact),
                  without(clause.excluded(), fact)));
          assertThat(findWrongExamples(clauses)).as("%s without %s", clause, fact).isNotEmpty();
        }
      }
    }
  }

  private static Set<Fact> without(Set<Fact> facts, Fact removed) {
    return facts.stream().filter(fact -> fact != removed).collect(Collectors.toSet());
  }

  @Test
  void isExplainedInTheManual() throws IOException {
    String manual = Files.readString(Path.of("docs/concepts/updates.md"));
    for (UpdateReason reason : UpdateReason.values()) {
      assertThat(manual)
          .containsPattern(
              "(?m)^\\|.*\\| `%s`[^|]* \\| `%s` \\|$".formatted(reason.outcome(), reason));
    }
  }
}
