package org.asaman.sync.describe;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.verifiedfile.CheckComment;

/// Whether a locked release was ever compared with its commit, according to its [CheckComment] in
/// the verified file.
///
/// @param reason the `reason` of the check comment, or `not-from-index` for a dependency from git,
///   a URL or a path; empty if the release was compared
public record CommitCheckStatus(Result result, Optional<String> reason) {
  /// Do not rename these constants: they are written into JSON reports.
  public enum Result {
    COMPARED,
    /// No sync has tried to compare the release.
    NEVER_COMPARED,
    /// A sync did not or could not compare the release, for the given reason.
    UNCHECKED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  static CommitCheckStatus of(PlannedWheel planned, Optional<CheckComment> comment) {
    if (!planned.isFromIndex()) {
      return new CommitCheckStatus(Result.UNCHECKED, Optional.of("not-from-index"));
    }
    CheckComment.Status status =
        comment
            .filter(found -> !isForOtherSdist(found, planned.line()))
            .map(CheckComment::status)
            .orElse(CheckComment.Status.UNRECORDED);
    Optional<String> reason = Optional.of(status.toString());
    return switch (status) {
      case COMPARED -> new CommitCheckStatus(Result.COMPARED, Optional.empty());
      case FIRST_SYNC, UNRECORDED -> new CommitCheckStatus(Result.NEVER_COMPARED, reason);
      default -> new CommitCheckStatus(Result.UNCHECKED, reason);
    };
  }

  /// Whether the application's lock has since moved to another sdist of the same version.
  private static boolean isForOtherSdist(CheckComment comment, RequirementLine line) {
    List<Hash> locked =
        line.sdistHashes().stream().filter(hash -> hash.algorithm().equals("sha256")).toList();
    return !locked.isEmpty()
        && !comment.sdists().isEmpty()
        && Collections.disjoint(locked, comment.sdists());
  }
}
