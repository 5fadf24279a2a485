package org.asaman.proof.check.update;

import static org.asaman.proof.check.update.Fact.ADDED_COMPILER_INPUT;
import static org.asaman.proof.check.update.Fact.BESIDE_MACHINE_CODE;
import static org.asaman.proof.check.update.Fact.BUILT_FROM_COMMIT;
import static org.asaman.proof.check.update.Fact.CAN_DO_NOTHING_NEW;
import static org.asaman.proof.check.update.Fact.DIFFERS;
import static org.asaman.proof.check.update.Fact.EQUALS_COMMIT;
import static org.asaman.proof.check.update.Fact.EQUALS_OLD;
import static org.asaman.proof.check.update.Fact.EQUALS_SDIST;
import static org.asaman.proof.check.update.Fact.HAD_MACHINE_CODE;
import static org.asaman.proof.check.update.Fact.HAS_NO_EFFECT;
import static org.asaman.proof.check.update.Fact.HAS_NO_FILE;
import static org.asaman.proof.check.update.Fact.HIDES_MODULE;
import static org.asaman.proof.check.update.Fact.IN_UNREAD_SUBMODULE;
import static org.asaman.proof.check.update.Fact.LIKE_GENERATED_FILES;
import static org.asaman.proof.check.update.Fact.MACHINE_CODE;
import static org.asaman.proof.check.update.Fact.MEETS_RULE;
import static org.asaman.proof.check.update.Fact.NEVER_LOADED;
import static org.asaman.proof.check.update.Fact.NEW_STARTUP_FILE;
import static org.asaman.proof.check.update.Fact.PATCHED;
import static org.asaman.proof.check.update.Fact.SDIST_IS_SPARE;
import static org.asaman.proof.check.update.Fact.SETS_OFF_TRIPWIRE;
import static org.asaman.proof.check.update.Fact.SOURCE_CHANGED;
import static org.asaman.proof.check.update.Fact.UNCONFIRMED_REPOSITORY;
import static org.asaman.proof.check.update.Fact.UNREADABLE_MODULE;
import static org.asaman.proof.check.update.Fact.UNREAD_WHEEL;
import static org.asaman.proof.check.update.Fact.UNUSED_SDIST_FILE;
import static org.asaman.proof.check.update.Fact.WAS_GENERATED;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.asaman.proof.result.UpdateReason;

/// Gives each file of an update its verdict. The first clause that matches the file's facts
/// decides, and the last clause stops any remaining file. docs/concepts/updates.md has the same
/// table for users.
///
/// What the user has accepted in `asaman-accepted.toml` is applied later: a file passes if the user
/// has accepted its exact content, and is unchecked if the user has accepted a pattern that matches
/// its path.
final class VerdictTable {
  static final List<Clause> CLAUSES =
      List.of(
          // These clauses apply even to a file that equals the commit, because an attacker with
          // push access can commit malicious files.
          clause(UpdateReason.TRIPWIRE, SETS_OFF_TRIPWIRE),
          clause(UpdateReason.PATCH, PATCHED),
          clause(UpdateReason.STARTUP_FILE, NEW_STARTUP_FILE),

          // The source explains the file.
          clause(UpdateReason.NO_COMMIT, EQUALS_SDIST),
          clause(UpdateReason.UNCONFIRMED_REPOSITORY, UNCONFIRMED_REPOSITORY).unless(DIFFERS),
          clause(UpdateReason.UNREADABLE_MODULE, UNREADABLE_MODULE).unless(DIFFERS),
          clause(UpdateReason.COMMIT, EQUALS_COMMIT),
          clause(UpdateReason.RULE, MEETS_RULE),
          clause(UpdateReason.BUILT, BUILT_FROM_COMMIT),
          clause(UpdateReason.NO_EFFECT, HAS_NO_EFFECT),

          // The file differs from its source, but nothing new gets installed.
          clause(UpdateReason.NOT_BUILT, UNUSED_SDIST_FILE, SDIST_IS_SPARE),
          clause(UpdateReason.HIDES_MODULE, HIDES_MODULE),
          clause(UpdateReason.UNCHANGED, EQUALS_OLD).unless(SOURCE_CHANGED),

          // Only a build could check machine code.
          clause(UpdateReason.MACHINE_CODE, MACHINE_CODE, HAD_MACHINE_CODE),
          clause(UpdateReason.FIRST_MACHINE_CODE, MACHINE_CODE),
          clause(UpdateReason.MACHINE_CODE_SOURCE, BESIDE_MACHINE_CODE, UNUSED_SDIST_FILE),

          // The commit seems to lack the files of an unread submodule. Match them here, so that the
          // clauses below do not treat them as generated.
          clause(UpdateReason.UNREAD_SUBMODULE, IN_UNREAD_SUBMODULE),

          // asaman cannot check the file, but tolerates it because the old release had one like it,
          // or because no code loads it.
          clause(
              UpdateReason.MACHINE_CODE_SOURCE,
              BESIDE_MACHINE_CODE,
              ADDED_COMPILER_INPUT,
              WAS_GENERATED),
          clause(UpdateReason.NEVER_LOADED, NEVER_LOADED),
          clause(UpdateReason.GENERATED, WAS_GENERATED, CAN_DO_NOTHING_NEW),
          clause(UpdateReason.NEW_GENERATED, LIKE_GENERATED_FILES),

          // asaman has not read the archive.
          clause(UpdateReason.MISSING_FILE, HAS_NO_FILE),
          clause(UpdateReason.UNREAD_WHEEL, UNREAD_WHEEL),
          clause(UpdateReason.UNEXPLAINED));

  private VerdictTable() {}

  /// A clause fits a file that has all `required` facts, and none of the `excluded` ones.
  record Clause(UpdateReason reason, Set<Fact> required, Set<Fact> excluded) {
    Clause unless(Fact fact) {
      return new Clause(reason, required, Set.of(fact));
    }

    boolean fits(Set<Fact> facts) {
      return facts.containsAll(required) && Collections.disjoint(facts, excluded);
    }
  }

  private static Clause clause(UpdateReason reason, Fact... required) {
    return new Clause(reason, Set.of(required), Set.of());
  }

  static UpdateReason decide(Set<Fact> facts) {
    return CLAUSES.stream().filter(clause -> clause.fits(facts)).findFirst().orElseThrow().reason();
  }
}
