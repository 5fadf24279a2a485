package org.asaman.proof.result.gate;

import static org.asaman.proof.result.Fact.GOT_NO_ANSWER;
import static org.asaman.proof.result.Fact.HAS_NEW_CAPABILITY;
import static org.asaman.proof.result.Fact.HAS_NOTHING_TO_ACCEPT;
import static org.asaman.proof.result.Fact.HAS_NOTHING_TO_COMPARE;
import static org.asaman.proof.result.Fact.HAS_OTHER_INPUTS;
import static org.asaman.proof.result.Fact.HAS_OTHER_INSTRUCTIONS;
import static org.asaman.proof.result.Fact.HAS_REQUIRED_LEVEL;
import static org.asaman.proof.result.Fact.IS_ALTERED;
import static org.asaman.proof.result.Fact.IS_DISPUTED;
import static org.asaman.proof.result.Fact.IS_JUDGED_AS_UPDATE;
import static org.asaman.proof.result.Fact.IS_NOT_REVIEWED;
import static org.asaman.proof.result.Fact.IS_NO_RELEASE;
import static org.asaman.proof.result.Fact.IS_QUARANTINED;
import static org.asaman.proof.result.Fact.IS_WITHDRAWN;
import static org.asaman.proof.result.Fact.LACKS_PATCH;
import static org.asaman.proof.result.Fact.LACKS_PUBLISHED_FILES;
import static org.asaman.proof.result.Fact.LACKS_QUORUM;
import static org.asaman.proof.result.Fact.LOCK_IS_OUTDATED;
import static org.asaman.proof.result.gate.Table.error;
import static org.asaman.proof.result.gate.Table.pass;
import static org.asaman.proof.result.gate.Table.stop;
import static org.asaman.proof.result.gate.Table.unchecked;

import org.asaman.proof.result.gate.Table.WaivedBy;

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
          pass(Reason.MATCHES, HAS_REQUIRED_LEVEL).unless(LACKS_QUORUM),
          error(Reason.QUARANTINED, IS_QUARANTINED),
          unchecked(Reason.NOT_COUNTED, HAS_NOTHING_TO_COMPARE),

          // The user must mend these.
          error(Reason.ALTERED, IS_ALTERED),
          error(Reason.OTHER_INPUTS, HAS_OTHER_INPUTS),
          error(Reason.UNREACHABLE, GOT_NO_ANSWER),
          error(Reason.UNREADABLE, IS_NO_RELEASE),
          error(Reason.UNCONFIRMED, IS_DISPUTED),
          error(Reason.NOT_REVIEWED, LOCK_IS_OUTDATED),
          unchecked(Reason.NOT_REVIEWED, IS_NOT_REVIEWED),

          // The wheel may not work as the user expects.
          stop(Reason.MISSING_FILE, LACKS_PUBLISHED_FILES),
          stop(Reason.PATCH, LACKS_PATCH),

          // An `allow` entry may be older than the withdrawal, which can mean malware.
          error(Reason.WITHDRAWN, IS_WITHDRAWN, HAS_NOTHING_TO_ACCEPT),
          stop(Reason.WITHDRAWN, IS_WITHDRAWN).onlyWaivedBy(WaivedBy.ACCEPTED_FINDING),
          stop(Reason.UNCONFIRMED, LACKS_QUORUM).onlyWaivedBy(WaivedBy.ALLOW_ENTRY),
          stop(Reason.UNREADABLE, HAS_NOTHING_TO_ACCEPT).onlyWaivedBy(WaivedBy.ALLOW_ENTRY));

  private WheelTable() {}
}
