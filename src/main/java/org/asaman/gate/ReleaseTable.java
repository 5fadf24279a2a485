package org.asaman.gate;

import static org.asaman.gate.Table.error;
import static org.asaman.gate.Table.pass;
import static org.asaman.gate.Table.stop;
import static org.asaman.gate.Table.unchecked;
import static org.asaman.gate.facts.Fact.CAN_DO_NOTHING_NEW;
import static org.asaman.gate.facts.Fact.CHANGES_INDEX;
import static org.asaman.gate.facts.Fact.CHANGES_REPOSITORY;
import static org.asaman.gate.facts.Fact.CHECK_FAILED;
import static org.asaman.gate.facts.Fact.CHECK_IS_POSTPONED;
import static org.asaman.gate.facts.Fact.COMMIT_HAS_OTHER_VERSION;
import static org.asaman.gate.facts.Fact.CONFIGURED_REPOSITORY_IS_GONE;
import static org.asaman.gate.facts.Fact.FETCH_FAILED;
import static org.asaman.gate.facts.Fact.HAS_COMMIT;
import static org.asaman.gate.facts.Fact.HAS_DOUBTFUL_COMMIT;
import static org.asaman.gate.facts.Fact.HAS_HIDDEN_REQUIREMENT;
import static org.asaman.gate.facts.Fact.HAS_INEXACT_COMMIT;
import static org.asaman.gate.facts.Fact.HAS_NOTHING_TO_SEARCH;
import static org.asaman.gate.facts.Fact.HAS_NO_COMMIT;
import static org.asaman.gate.facts.Fact.HAS_NO_FILE;
import static org.asaman.gate.facts.Fact.HAS_OLDER_COMMIT;
import static org.asaman.gate.facts.Fact.HAS_PUBLISHED_MACHINE_CODE;
import static org.asaman.gate.facts.Fact.HOST_DID_NOT_ANSWER;
import static org.asaman.gate.facts.Fact.IS_FIRST_RELEASE;
import static org.asaman.gate.facts.Fact.IS_YANKED;
import static org.asaman.gate.facts.Fact.IS_YOUNG;
import static org.asaman.gate.facts.Fact.LOST_ATTESTATION;
import static org.asaman.gate.facts.Fact.LOST_SDIST;
import static org.asaman.gate.facts.Fact.NEEDS_UNPINNED_DEPENDENCY;
import static org.asaman.gate.facts.Fact.NO_FILE_IS_UNCHECKED;
import static org.asaman.gate.facts.Fact.NO_FILE_IS_UNEXPLAINED;
import static org.asaman.gate.facts.Fact.OLD_HAD_NO_COMMIT;
import static org.asaman.gate.facts.Fact.REPOSITORY_HAS_VANISHED;
import static org.asaman.gate.facts.Fact.SOURCE_IS_GONE;
import static org.asaman.gate.facts.Fact.UNCONFIRMED_REPOSITORY;
import static org.asaman.gate.facts.Fact.UNREAD_WHEEL;
import static org.asaman.gate.facts.Fact.WAS_NOT_READ;

import org.asaman.gate.Table.WaivedBy;

/// Gives a verdict on each aspect of a whole release, such as its repository or its attestation.
/// docs/reference/update-results.md has the same table for users.
public final class ReleaseTable {
  public static final Table TABLE =
      Table.of(
          // asaman failed to look.
          unchecked(Reason.UNREACHABLE, CHECK_IS_POSTPONED).ifStrict(Outcome.ERROR),
          error(Reason.UNREACHABLE, HOST_DID_NOT_ANSWER),
          error(Reason.UNREADABLE, CHECK_FAILED),
          error(Reason.UNPINNED_DEPENDENCY, NEEDS_UNPINNED_DEPENDENCY),
          stop(Reason.UNREADABLE, FETCH_FAILED).onlyWaivedBy(WaivedBy.ALLOW_ENTRY),
          stop(Reason.UNREADABLE, SOURCE_IS_GONE),
          unchecked(Reason.UNREADABLE, WAS_NOT_READ),

          // An uploader can name a repository of their own.
          stop(Reason.OTHER_REPOSITORY, CHANGES_REPOSITORY),
          unchecked(Reason.UNCONFIRMED_REPOSITORY, UNCONFIRMED_REPOSITORY),

          // An uploader can prevent the comparison on purpose, so only the old release can excuse
          // that.
          stop(Reason.NO_COMMIT, CONFIGURED_REPOSITORY_IS_GONE),
          stop(Reason.NO_COMMIT, REPOSITORY_HAS_VANISHED),
          unchecked(Reason.NO_COMMIT, HAS_NO_COMMIT, IS_FIRST_RELEASE, HAS_NOTHING_TO_SEARCH),
          unchecked(Reason.NO_COMMIT, HAS_NO_COMMIT, OLD_HAD_NO_COMMIT),
          stop(Reason.NO_COMMIT, HAS_NO_COMMIT),

          // The commit is not beyond doubt. Its files still get their own verdicts.
          stop(Reason.NO_COMMIT, COMMIT_HAS_OTHER_VERSION),
          pass(Reason.COMMIT, HAS_INEXACT_COMMIT, NO_FILE_IS_UNEXPLAINED),
          stop(Reason.NO_COMMIT, HAS_INEXACT_COMMIT),
          stop(Reason.DOUBTFUL_COMMIT, HAS_DOUBTFUL_COMMIT),
          stop(Reason.OLDER_COMMIT, HAS_OLDER_COMMIT),
          pass(Reason.COMMIT, HAS_COMMIT),

          // Machine code leaves a release unchecked anyway, so its other archives need not be read.
          unchecked(Reason.MISSING_FILE, HAS_NO_FILE, HAS_PUBLISHED_MACHINE_CODE),
          stop(Reason.MISSING_FILE, HAS_NO_FILE),
          unchecked(Reason.UNREAD_WHEEL, UNREAD_WHEEL, HAS_PUBLISHED_MACHINE_CODE),
          stop(Reason.UNREAD_WHEEL, UNREAD_WHEEL),

          // The release has less to vouch for it than the old one, unless its files speak for it.
          stop(Reason.LOST_SDIST, LOST_SDIST),
          pass(Reason.COMMIT, LOST_ATTESTATION, NO_FILE_IS_UNCHECKED),
          stop(Reason.LOST_ATTESTATION, LOST_ATTESTATION),
          stop(Reason.OTHER_INDEX, CHANGES_INDEX),
          stop(Reason.HIDDEN_REQUIREMENT, HAS_HIDDEN_REQUIREMENT),
          stop(Reason.YANKED, IS_YANKED),

          // Only time shows an attack that went through the repository.
          pass(Reason.COMMIT, IS_YOUNG, CAN_DO_NOTHING_NEW, NO_FILE_IS_UNCHECKED),
          stop(Reason.YOUNG, IS_YOUNG));

  private ReleaseTable() {}
}
