package org.asaman.check.result;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.GitRepositoryCheckResult;

/// Background information on a dependency update, for the report.
///
/// @param isNewPackage true if the project did not depend on the package before
/// @param size the size of the diff; empty if the previous release has no wheel or sdist to compare
///   with
/// @param previousCommit the previous release's commit, if it was found in the update's repository
/// @param diffs for each file that makes the update fail, the diff between the new release (left)
///   and the previous release (right), keyed by the finding's path
/// @param unreadSubmodule the error, if a Git submodule could not be fetched
public record UpdateDescription(
    boolean isNewPackage,
    Optional<Size> size,
    List<UpdateRemark> remarks,
    Optional<String> previousCommit,
    Map<String, List<ArchiveDifference>> diffs,
    Optional<GitRepositoryCheckResult.RepositoryProblem> unreadSubmodule) {

  /// The number of files and lines that an update adds, changes or removes, ignoring `.dist-info`.
  public record Size(
      int files,
      @JsonProperty("added") long addedLines,
      @JsonProperty("removed") long removedLines) {}

  /// Describes an update whose files could not be read.
  public static UpdateDescription ofUnread(boolean isNewPackage) {
    return new UpdateDescription(
        isNewPackage, Optional.empty(), List.of(), Optional.empty(), Map.of(), Optional.empty());
  }

  UpdateDescription with(UpdateRemark remark) {
    return new UpdateDescription(
        isNewPackage,
        size,
        Stream.concat(remarks.stream(), Stream.of(remark)).distinct().toList(),
        previousCommit,
        diffs,
        unreadSubmodule);
  }

  /// Merges the descriptions of two wheels of the same release, using the larger of their two diff
  /// sizes.
  UpdateDescription merge(UpdateDescription other) {
    Map<String, List<ArchiveDifference>> allDiffs = new HashMap<>(other.diffs);
    allDiffs.putAll(diffs);
    return new UpdateDescription(
        isNewPackage,
        Stream.concat(size.stream(), other.size.stream())
            .max(Comparator.comparingLong(Size::addedLines).thenComparingInt(Size::files)),
        // Keep only one wheel's `RECENT` and `FIRST_MACHINE_CODE` remarks. `distinct()` would miss
        // these duplicates, because each wheel has a slightly different age and binary name.
        Stream.concat(
                remarks.stream(),
                other.remarks.stream()
                    .filter(remark ->
                        (remark.kind() != UpdateRemark.Kind.RECENT
                                && remark.kind() != UpdateRemark.Kind.FIRST_MACHINE_CODE)
                            || remarks.stream().noneMatch(own -> own.kind() == remark.kind())))
            .distinct()
            .toList(),
        previousCommit.or(other::previousCommit),
        allDiffs,
        unreadSubmodule.or(other::unreadSubmodule));
  }
}
