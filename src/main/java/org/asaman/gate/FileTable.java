package org.asaman.gate;

import static org.asaman.gate.Table.pass;
import static org.asaman.gate.Table.stop;
import static org.asaman.gate.Table.unchecked;
import static org.asaman.gate.facts.Fact.BESIDE_MACHINE_CODE;
import static org.asaman.gate.facts.Fact.BUILT_FROM_COMMIT;
import static org.asaman.gate.facts.Fact.CAN_DO_NOTHING_NEW;
import static org.asaman.gate.facts.Fact.DIFFERS;
import static org.asaman.gate.facts.Fact.EQUALS_COMMIT;
import static org.asaman.gate.facts.Fact.EQUALS_OLD;
import static org.asaman.gate.facts.Fact.EQUALS_SDIST;
import static org.asaman.gate.facts.Fact.HAD_MACHINE_CODE;
import static org.asaman.gate.facts.Fact.HAS_NO_EFFECT;
import static org.asaman.gate.facts.Fact.HIDES_MODULE;
import static org.asaman.gate.facts.Fact.IN_UNREAD_SUBMODULE;
import static org.asaman.gate.facts.Fact.IS_BUILD_OUTPUT;
import static org.asaman.gate.facts.Fact.IS_COPIED_TO_WHEEL;
import static org.asaman.gate.facts.Fact.LIKE_GENERATED_FILES;
import static org.asaman.gate.facts.Fact.MACHINE_CODE;
import static org.asaman.gate.facts.Fact.MEETS_RULE;
import static org.asaman.gate.facts.Fact.NEW_STARTUP_FILE;
import static org.asaman.gate.facts.Fact.PATCHED;
import static org.asaman.gate.facts.Fact.SDIST_IS_SPARE;
import static org.asaman.gate.facts.Fact.SETS_OFF_TRIPWIRE;
import static org.asaman.gate.facts.Fact.SOURCE_CHANGED;
import static org.asaman.gate.facts.Fact.UNCONFIRMED_REPOSITORY;
import static org.asaman.gate.facts.Fact.UNREADABLE_MODULE;
import static org.asaman.gate.facts.Fact.UNUSED_SDIST_FILE;
import static org.asaman.gate.facts.Fact.WAS_GENERATED;

import java.util.List;
import org.asaman.gate.facts.Observation;

/// Gives each file its verdict, by how it relates to its source and to the old release.
/// docs/reference/update-results.md has the same table for users.
///
/// The first row whose facts the file has decides. A file that fits no row stops as `unexplained`,
/// as does a module with a line that its commit lacks. [Gate#decideRelease] then applies the user's
/// waivers.
public final class FileTable {
  public static final Table TABLE =
      Table.of(
          // These rows apply even to a file that equals the commit, because an attacker with push
          // access can commit malicious files.
          stop(Reason.TRIPWIRE, SETS_OFF_TRIPWIRE),
          pass(Reason.PATCH, PATCHED),
          stop(Reason.STARTUP_FILE, NEW_STARTUP_FILE),

          // The source explains the file.
          unchecked(Reason.NO_COMMIT, EQUALS_SDIST),
          unchecked(Reason.UNCONFIRMED_REPOSITORY, UNCONFIRMED_REPOSITORY).unless(DIFFERS),
          unchecked(Reason.UNREADABLE_MODULE, UNREADABLE_MODULE).unless(DIFFERS),
          pass(Reason.COMMIT, EQUALS_COMMIT),
          pass(Reason.RULE, MEETS_RULE),
          pass(Reason.BUILT, BUILT_FROM_COMMIT),
          pass(Reason.NO_EFFECT, HAS_NO_EFFECT),

          // The file differs from its source, but nothing new gets installed.
          pass(Reason.IN_WHEEL, IS_COPIED_TO_WHEEL),
          pass(Reason.NOT_BUILT, UNUSED_SDIST_FILE, SDIST_IS_SPARE),
          stop(Reason.HIDES_MODULE, HIDES_MODULE),
          pass(Reason.UNCHANGED, EQUALS_OLD).unless(SOURCE_CHANGED),

          // Only a build could check machine code.
          unchecked(Reason.MACHINE_CODE, MACHINE_CODE, HAD_MACHINE_CODE),
          stop(Reason.FIRST_MACHINE_CODE, MACHINE_CODE),
          unchecked(Reason.MACHINE_CODE_SOURCE, BESIDE_MACHINE_CODE, UNUSED_SDIST_FILE),
          unchecked(Reason.MACHINE_CODE_SOURCE, BESIDE_MACHINE_CODE, IS_BUILD_OUTPUT),

          // The commit seems to lack the files of an unread submodule. Match them here, so that the
          // rows below do not treat them as generated.
          stop(Reason.UNREAD_SUBMODULE, IN_UNREAD_SUBMODULE),

          // asaman cannot check the file, but tolerates it because the old release had one like it.
          unchecked(Reason.GENERATED, WAS_GENERATED, CAN_DO_NOTHING_NEW).ifStrict(Outcome.STOPPED),
          unchecked(Reason.NEW_GENERATED, LIKE_GENERATED_FILES).ifStrict(Outcome.STOPPED));

  private FileTable() {}

  /// Returns the row for a file. A check may ask for it to learn whether more facts are worth their
  /// cost, such as those of a build.
  public static Table.Row findRow(Observation file) {
    return TABLE.findRow(file.facts());
  }

  /// Returns true if one of the files is published machine code that differs from the source.
  public static boolean hasMachineCode(List<Observation> files) {
    return files.stream()
        .map(file -> findRow(file).reason())
        .anyMatch(reason -> reason == Reason.MACHINE_CODE || reason == Reason.FIRST_MACHINE_CODE);
  }
}
