package org.asaman.proof.result;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What an update changes, for the reviewer. No decision depends on it.
///
/// @param isNewPackage whether the project had no release of the package
/// @param size empty if the previous release has no file to compare with
/// @param previousCommit the commit of the previous release, in the update's repository
/// @param diffs how the files that stop the update differ from the previous release, by the path of
///   the finding. The update is the left side
/// @param unreadSubmodule the error of a submodule that could not be fetched
public record UpdateDescription(
    boolean isNewPackage,
    Optional<Size> size,
    List<UpdateRemark> remarks,
    Optional<String> previousCommit,
    Map<String, List<ArchiveDifference>> diffs,
    Optional<GitRepositoryCheckResult.RepositoryProblem> unreadSubmodule) {

  /// The added, changed and removed files outside `.dist-info`, and their changed lines.
  public record Size(int files, long addedLines, long removedLines) {}

  /// Describes an update whose files could not be read.
  public static UpdateDescription ofUnread(boolean isNewPackage) {
    return new UpdateDescription(
        isNewPackage, Optional.empty(), List.of(), Optional.empty(), Map.of(), Optional.empty());
  }

  /// Combines the descriptions of two wheels of one release. The size is that of the larger change.
  UpdateDescription merge(UpdateDescription other) {
    Map<String, List<ArchiveDifference>> allDiffs = new HashMap<>(other.diffs);
    allDiffs.putAll(diffs);
    return new UpdateDescription(
        isNewPackage,
        Stream.concat(size.stream(), other.size.stream())
            .max(Comparator.comparingLong(Size::addedLines).thenComparingInt(Size::files)),
        // Avoid duplicate remarks: the wheels differ slightly in age, and in the names of their
        // binaries.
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
