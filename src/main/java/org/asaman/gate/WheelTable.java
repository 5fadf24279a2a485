package org.asaman.gate;

import static org.asaman.gate.Table.error;
import static org.asaman.gate.Table.pass;
import static org.asaman.gate.Table.stop;
import static org.asaman.gate.Table.unchecked;
import static org.asaman.gate.facts.Fact.DIFFERS_FROM_REBUILD;
import static org.asaman.gate.facts.Fact.FILE_WAS_NOT_READ;
import static org.asaman.gate.facts.Fact.GOT_NO_ANSWER;
import static org.asaman.gate.facts.Fact.HAS_CODE_OF_BUILD;
import static org.asaman.gate.facts.Fact.HAS_KNOWN_PYTHON;
import static org.asaman.gate.facts.Fact.HAS_NEW_CAPABILITY;
import static org.asaman.gate.facts.Fact.HAS_NOTHING_TO_ACCEPT;
import static org.asaman.gate.facts.Fact.HAS_NOTHING_TO_COMPARE;
import static org.asaman.gate.facts.Fact.HAS_OTHER_INPUTS;
import static org.asaman.gate.facts.Fact.HAS_OTHER_INSTRUCTIONS;
import static org.asaman.gate.facts.Fact.HAS_REQUIRED_LEVEL;
import static org.asaman.gate.facts.Fact.HAS_UNTRUSTED_INPUTS;
import static org.asaman.gate.facts.Fact.IS_ALTERED;
import static org.asaman.gate.facts.Fact.IS_DIRECT_REFERENCE;
import static org.asaman.gate.facts.Fact.IS_DISPUTED;
import static org.asaman.gate.facts.Fact.IS_JUDGED_AS_UPDATE;
import static org.asaman.gate.facts.Fact.IS_LOCKED_SYNC;
import static org.asaman.gate.facts.Fact.IS_NOT_LOCKED;
import static org.asaman.gate.facts.Fact.IS_NO_RELEASE;
import static org.asaman.gate.facts.Fact.IS_OFFLINE_SYNC;
import static org.asaman.gate.facts.Fact.IS_OF_OWN_PROJECT;
import static org.asaman.gate.facts.Fact.IS_OLD_PIN;
import static org.asaman.gate.facts.Fact.IS_OTHER_PROJECT;
import static org.asaman.gate.facts.Fact.IS_QUARANTINED;
import static org.asaman.gate.facts.Fact.IS_REPRODUCIBLE;
import static org.asaman.gate.facts.Fact.IS_UPDATE;
import static org.asaman.gate.facts.Fact.IS_WITHDRAWN;
import static org.asaman.gate.facts.Fact.LACKS_PATCH;
import static org.asaman.gate.facts.Fact.LACKS_PUBLISHED_FILES;
import static org.asaman.gate.facts.Fact.LACKS_QUORUM;
import static org.asaman.gate.facts.Fact.LOCK_IS_OUTDATED;
import static org.asaman.gate.facts.Fact.MOVES_TO_URL;
import static org.asaman.gate.facts.Fact.NEEDS_UNPINNED_DEPENDENCY;
import static org.asaman.gate.facts.Fact.OVERWRITES_MODULE;
import static org.asaman.gate.facts.Fact.SKIPPED_ONLINE_CHECKS;
import static org.asaman.gate.facts.Fact.TRUSTS_FIRST_PINS;
import static org.asaman.gate.facts.Fact.UPDATE_CHECK_IS_OFF;
import static org.asaman.gate.facts.Fact.VERIFIED_NOTHING;

import org.asaman.gate.Table.WaivedBy;

/// Gives a verdict on the comparison of a wheel with its sdist, and on the inputs of the run.
public final class WheelTable {
  public static final Table TABLE =
      Table.of(
          // Only `--strict` minds these.
          pass(Reason.NEW_CAPABILITY, HAS_NEW_CAPABILITY)
              .ifStrict(Outcome.STOPPED)
              .onlyWaivedBy(WaivedBy.ACCEPTED_FINDING),
          pass(Reason.OTHER_INSTRUCTIONS, HAS_OTHER_INSTRUCTIONS).ifStrict(Outcome.STOPPED),

          // The source explains the wheel.
          pass(Reason.MATCHES, IS_JUDGED_AS_UPDATE),
          pass(Reason.MATCHES, IS_REPRODUCIBLE),
          pass(Reason.MATCHES, HAS_REQUIRED_LEVEL).unless(LACKS_QUORUM),
          error(Reason.QUARANTINED, IS_QUARANTINED),
          unchecked(Reason.NOT_COUNTED, HAS_NOTHING_TO_COMPARE),
          stop(Reason.OTHER_SOURCE, MOVES_TO_URL).onlyWaivedBy(WaivedBy.ACCEPTED_FINDING),
          // A new requirement that pins no release of an index has nothing to compare.
          unchecked(Reason.NOT_COUNTED, IS_UPDATE, IS_NO_RELEASE).ifStrict(Outcome.ERROR),
          unchecked(Reason.NOT_COUNTED, IS_UPDATE, IS_DIRECT_REFERENCE).ifStrict(Outcome.STOPPED),
          // A sync only warns of these changes in its environment.
          unchecked(Reason.ALTERED, IS_ALTERED, IS_OF_OWN_PROJECT),
          unchecked(Reason.ALTERED, IS_ALTERED, HAS_KNOWN_PYTHON),
          // The user must mend these.
          error(Reason.ALTERED, IS_ALTERED),
          error(Reason.OTHER_INPUTS, HAS_OTHER_INPUTS),
          error(Reason.UNREACHABLE, GOT_NO_ANSWER),
          error(Reason.UNREADABLE, IS_NO_RELEASE),
          error(Reason.UNCONFIRMED, IS_DISPUTED),
          // The inputs of the run.
          error(Reason.NOT_REVIEWED, LOCK_IS_OUTDATED),
          error(Reason.NOT_REVIEWED, FILE_WAS_NOT_READ),
          error(Reason.UNPINNED_DEPENDENCY, NEEDS_UNPINNED_DEPENDENCY),
          error(Reason.NOTHING_VERIFIED, VERIFIED_NOTHING),
          error(Reason.OFFLINE, HAS_UNTRUSTED_INPUTS),
          unchecked(Reason.OFFLINE, SKIPPED_ONLINE_CHECKS).ifStrict(Outcome.ERROR),
          unchecked(Reason.NOT_REVIEWED, IS_NOT_LOCKED).ifStrict(Outcome.ERROR),
          unchecked(Reason.NOT_REVIEWED, IS_OTHER_PROJECT),
          unchecked(Reason.NOT_REVIEWED, IS_LOCKED_SYNC),
          unchecked(Reason.OFFLINE, IS_OFFLINE_SYNC),
          unchecked(Reason.NOT_REVIEWED, UPDATE_CHECK_IS_OFF),
          unchecked(Reason.NOT_REVIEWED, TRUSTS_FIRST_PINS),

          // A build tool or a colleague may have added code.
          stop(Reason.UNEXPLAINED, HAS_CODE_OF_BUILD).onlyWaivedBy(WaivedBy.ACCEPTED_FINDING),
          stop(Reason.UNEXPLAINED, DIFFERS_FROM_REBUILD).onlyWaivedBy(WaivedBy.ACCEPTED_FINDING),

          // The wheel may not work as the user expects.
          stop(Reason.MISSING_FILE, LACKS_PUBLISHED_FILES),
          stop(Reason.PATCH, LACKS_PATCH),
          stop(Reason.HIDES_MODULE, OVERWRITES_MODULE),

          // An old pin was on the index when the user locked it.
          unchecked(Reason.WITHDRAWN, IS_WITHDRAWN, IS_OLD_PIN).ifStrict(Outcome.STOPPED),

          // An `allow` entry may be older than the withdrawal, which can mean malware.
          error(Reason.WITHDRAWN, IS_WITHDRAWN, HAS_NOTHING_TO_ACCEPT),
          stop(Reason.WITHDRAWN, IS_WITHDRAWN).onlyWaivedBy(WaivedBy.ACCEPTED_FINDING),
          stop(Reason.UNCONFIRMED, LACKS_QUORUM).onlyWaivedBy(WaivedBy.ALLOW_ENTRY),
          stop(Reason.UNREADABLE, HAS_NOTHING_TO_ACCEPT).onlyWaivedBy(WaivedBy.ALLOW_ENTRY));

  private WheelTable() {}
}
