package org.asaman.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.gate.Table.Row;
import org.asaman.gate.facts.Fact;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// In each table of examples, a line has an outcome, a reason, and facts that must get them.
final class TableTest {
  private static final String FILES =
      """
      stopped tripwire: SETS_OFF_TRIPWIRE PATCHED EQUALS_COMMIT
      passed patch: PATCHED NEW_STARTUP_FILE DIFFERS
      stopped startup-file: NEW_STARTUP_FILE EQUALS_COMMIT
      unchecked no-commit: EQUALS_SDIST
      unchecked unconfirmed-repository: UNCONFIRMED_REPOSITORY EQUALS_COMMIT
      stopped unexplained: UNCONFIRMED_REPOSITORY DIFFERS
      unchecked unreadable-module: UNREADABLE_MODULE EQUALS_COMMIT
      stopped unexplained: UNREADABLE_MODULE DIFFERS
      passed commit: EQUALS_COMMIT
      passed rule: MEETS_RULE
      passed built: BUILT_FROM_COMMIT
      passed no-effect: HAS_NO_EFFECT
      passed in-wheel: DIFFERS IS_COPIED_TO_WHEEL
      passed not-built: DIFFERS UNUSED_SDIST_FILE SDIST_IS_SPARE
      stopped unexplained: DIFFERS UNUSED_SDIST_FILE
      stopped unexplained: DIFFERS SDIST_IS_SPARE
      stopped hides-module: DIFFERS HIDES_MODULE EQUALS_OLD
      stopped hides-module: DIFFERS HIDES_MODULE MACHINE_CODE HAD_MACHINE_CODE
      passed unchanged: DIFFERS EQUALS_OLD
      stopped unexplained: DIFFERS EQUALS_OLD SOURCE_CHANGED
      unchecked machine-code: DIFFERS MACHINE_CODE HAD_MACHINE_CODE
      stopped unexplained: DIFFERS HAD_MACHINE_CODE
      stopped first-machine-code: DIFFERS MACHINE_CODE
      unchecked machine-code-source: DIFFERS BESIDE_MACHINE_CODE UNUSED_SDIST_FILE
      unchecked machine-code-source: DIFFERS BESIDE_MACHINE_CODE IS_BUILD_OUTPUT
      stopped unexplained: DIFFERS IS_BUILD_OUTPUT
      stopped unread-submodule: DIFFERS IN_UNREAD_SUBMODULE WAS_GENERATED CAN_DO_NOTHING_NEW
      stopped unexplained: DIFFERS BESIDE_MACHINE_CODE WAS_GENERATED
      unchecked generated: DIFFERS WAS_GENERATED CAN_DO_NOTHING_NEW
      stopped unexplained: DIFFERS CAN_DO_NOTHING_NEW
      unchecked new-generated: DIFFERS LIKE_GENERATED_FILES
      stopped unexplained: DIFFERS
      """;

  private static final String RELEASES =
      """
      unchecked unreachable: CHECK_IS_POSTPONED CHANGES_REPOSITORY
      error unreachable: HOST_DID_NOT_ANSWER HAS_NO_COMMIT OLD_HAD_NO_COMMIT
      error unreadable: CHECK_FAILED
      error unpinned-dependency: NEEDS_UNPINNED_DEPENDENCY NO_FILE_IS_UNCHECKED
      stopped unreadable: FETCH_FAILED
      stopped unreadable: SOURCE_IS_GONE
      unchecked unreadable: WAS_NOT_READ
      stopped other-repository: CHANGES_REPOSITORY NO_FILE_IS_UNCHECKED
      unchecked unconfirmed-repository: UNCONFIRMED_REPOSITORY
      stopped no-commit: HAS_NO_COMMIT CONFIGURED_REPOSITORY_IS_GONE OLD_HAD_NO_COMMIT
      stopped no-commit: HAS_NO_COMMIT REPOSITORY_HAS_VANISHED OLD_HAD_NO_COMMIT
      unchecked no-commit: HAS_NO_COMMIT IS_FIRST_RELEASE HAS_NOTHING_TO_SEARCH
      stopped no-commit: HAS_NO_COMMIT IS_FIRST_RELEASE
      stopped no-commit: HAS_NO_COMMIT HAS_NOTHING_TO_SEARCH
      stopped unexplained: IS_FIRST_RELEASE HAS_NOTHING_TO_SEARCH
      unchecked no-commit: HAS_NO_COMMIT OLD_HAD_NO_COMMIT
      stopped no-commit: HAS_INEXACT_COMMIT COMMIT_HAS_OTHER_VERSION NO_FILE_IS_UNEXPLAINED OLD_HAD_NO_COMMIT
      passed commit: HAS_INEXACT_COMMIT NO_FILE_IS_UNEXPLAINED
      stopped no-commit: HAS_INEXACT_COMMIT
      stopped doubtful-commit: HAS_DOUBTFUL_COMMIT NO_FILE_IS_UNEXPLAINED OLD_HAD_NO_COMMIT
      stopped older-commit: HAS_OLDER_COMMIT NO_FILE_IS_UNCHECKED
      passed commit: HAS_COMMIT
      unchecked missing-file: HAS_NO_FILE HAS_PUBLISHED_MACHINE_CODE
      stopped missing-file: HAS_NO_FILE
      unchecked unread-wheel: UNREAD_WHEEL HAS_PUBLISHED_MACHINE_CODE
      stopped unread-wheel: UNREAD_WHEEL
      stopped lost-sdist: LOST_SDIST HAS_PUBLISHED_MACHINE_CODE
      passed commit: LOST_ATTESTATION NO_FILE_IS_UNCHECKED
      stopped lost-attestation: LOST_ATTESTATION
      stopped other-index: CHANGES_INDEX NO_FILE_IS_UNCHECKED
      stopped hidden-requirement: HAS_HIDDEN_REQUIREMENT NO_FILE_IS_UNCHECKED
      stopped yanked: IS_YANKED NO_FILE_IS_UNCHECKED
      passed commit: IS_YOUNG CAN_DO_NOTHING_NEW NO_FILE_IS_UNCHECKED
      stopped unexplained: CAN_DO_NOTHING_NEW NO_FILE_IS_UNCHECKED
      stopped young: IS_YOUNG CAN_DO_NOTHING_NEW
      stopped young: IS_YOUNG NO_FILE_IS_UNCHECKED
      stopped unexplained: NO_FILE_IS_UNCHECKED
      """;

  private static final String WHEELS =
      """
      passed new-capability: HAS_NEW_CAPABILITY
      passed other-instructions: HAS_OTHER_INSTRUCTIONS
      passed matches: IS_JUDGED_AS_UPDATE
      passed matches: HAS_REQUIRED_LEVEL
      stopped unconfirmed: HAS_REQUIRED_LEVEL LACKS_QUORUM
      error quarantined: IS_QUARANTINED HAS_NOTHING_TO_COMPARE
      unchecked not-counted: HAS_NOTHING_TO_COMPARE HAS_NOTHING_TO_ACCEPT
      stopped other-source: IS_UPDATE IS_DIRECT_REFERENCE MOVES_TO_URL
      unchecked not-counted: IS_UPDATE IS_NO_RELEASE HAS_NOTHING_TO_ACCEPT
      unchecked not-counted: IS_UPDATE IS_DIRECT_REFERENCE
      stopped unexplained: IS_UPDATE DIFFERS
      stopped unexplained: IS_DIRECT_REFERENCE
      error altered: IS_ALTERED
      unchecked altered: IS_ALTERED IS_OF_OWN_PROJECT
      unchecked altered: IS_ALTERED HAS_KNOWN_PYTHON
      stopped unexplained: IS_OF_OWN_PROJECT HAS_KNOWN_PYTHON
      passed matches: IS_REPRODUCIBLE
      unchecked not-reviewed: IS_LOCKED_SYNC
      unchecked offline: IS_OFFLINE_SYNC
      unchecked not-reviewed: UPDATE_CHECK_IS_OFF
      unchecked not-reviewed: TRUSTS_FIRST_PINS
      error other-inputs: HAS_OTHER_INPUTS
      error unreachable: GOT_NO_ANSWER
      error unreadable: IS_NO_RELEASE
      error unconfirmed: IS_DISPUTED LACKS_QUORUM
      error not-reviewed: LOCK_IS_OUTDATED
      error not-reviewed: FILE_WAS_NOT_READ
      error unpinned-dependency: NEEDS_UNPINNED_DEPENDENCY
      error nothing-verified: VERIFIED_NOTHING
      error offline: HAS_UNTRUSTED_INPUTS
      unchecked offline: SKIPPED_ONLINE_CHECKS
      unchecked not-reviewed: IS_NOT_LOCKED
      unchecked not-reviewed: IS_OTHER_PROJECT
      stopped unexplained: HAS_CODE_OF_BUILD IS_WITHDRAWN IS_OLD_PIN
      stopped unexplained: DIFFERS_FROM_REBUILD IS_WITHDRAWN IS_OLD_PIN
      stopped missing-file: LACKS_PUBLISHED_FILES
      stopped patch: LACKS_PATCH
      stopped hides-module: OVERWRITES_MODULE
      unchecked withdrawn: IS_WITHDRAWN IS_OLD_PIN
      stopped unexplained: IS_OLD_PIN
      error withdrawn: IS_WITHDRAWN HAS_NOTHING_TO_ACCEPT
      stopped withdrawn: IS_WITHDRAWN
      stopped unreadable: HAS_NOTHING_TO_ACCEPT
      stopped unexplained: DIFFERS
      """;

  static Stream<Arguments> tables() {
    return Stream.of(
        Arguments.argumentSet("files", FileTable.TABLE, FILES),
        Arguments.argumentSet("releases", ReleaseTable.TABLE, RELEASES),
        Arguments.argumentSet("wheels", WheelTable.TABLE, WHEELS));
  }

  private static String format(Row row) {
    return row.outcome().name().toLowerCase(Locale.ROOT) + " " + row.reason();
  }

  /// Returns the examples that get another verdict from these rows, or none.
  private static List<String> findWrongExamples(List<Row> rows, String examples) {
    return examples
        .lines()
        .filter(line -> {
          String[] parts = line.split(": ", 2);
          Set<Fact> facts =
              Stream.of(parts[1].split(" ")).map(Fact::valueOf).collect(Collectors.toSet());
          return !rows.stream()
              .filter(row -> row.fits(facts))
              .findFirst()
              .map(TableTest::format)
              .equals(Optional.of(parts[0]));
        })
        .toList();
  }

  @ParameterizedTest
  @MethodSource("tables")
  void givesEachExampleItsVerdictAndStopsWhatNothingIsKnownOf(Table table, String examples) {
    assertThat(findWrongExamples(table.rows(), examples)).isEmpty();
    assertThat(table.findRow(Set.of()).outcome()).isEqualTo(Outcome.STOPPED);
  }

  @ParameterizedTest
  @MethodSource("tables")
  void hasAnExampleThatNeedsEachRowAndEachCondition(Table table, String examples) {
    for (int i = 0; i < table.rows().size(); i++) {
      List<Row> rows = new ArrayList<>(table.rows());
      Row row = rows.remove(i);
      assertThat(findWrongExamples(rows, examples)).as("without %s", row).isNotEmpty();
      rows.add(i, row);
      for (Fact fact : Fact.values()) {
        if (row.required().contains(fact) || row.excluded().contains(fact)) {
          rows.set(
              i,
              new Row(
                  row.outcome(),
                  row.strictOutcome(),
                  row.reason(),
                  without(row.required(), fact),
                  without(row.excluded(), fact),
                  row.waivedBy()));
          assertThat(findWrongExamples(rows, examples)).as("%s without %s", row, fact).isNotEmpty();
        }
      }
    }
  }

  private static Set<Fact> without(Set<Fact> facts, Fact removed) {
    return facts.stream().filter(fact -> fact != removed).collect(Collectors.toSet());
  }

  static Stream<Arguments> documentedTables() {
    return Stream.of(
        Arguments.argumentSet("files", FileTable.TABLE, "The file"),
        Arguments.argumentSet("releases", ReleaseTable.TABLE, "The release"));
  }

  @ParameterizedTest
  @MethodSource("documentedTables")
  void hasTheRowsOfTheManualInTheSameOrder(Table table, String heading) throws IOException {
    String section =
        Files.readString(Path.of("docs/reference/update-results.md"))
            .split("\\| " + heading + " \\|", 2)[1]
            .split("\n\n", 2)[0];
    List<String> documented =
        Pattern.compile("(?m)\\| `(\\w+)`([^|]*) \\| `([\\w-]+)` \\|$")
            .matcher(section)
            .results()
            .map(row -> row.group(1) + " " + row.group(3) + row.group(2))
            .toList();

    assertThat(documented)
        .isEqualTo(
            table.rows().stream()
                .map(row ->
                    format(row)
                        + (row.outcome() == row.strictOutcome()
                            ? ""
                            : row.strictOutcome() == Outcome.ERROR
                                ? ", fails with `--strict`"
                                : ", stops with `--strict`"))
                .toList());
  }
}
