package org.asaman.proof.result;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The verdict on one file that an update can install.
///
/// @param archive the name of the wheel or sdist, or its hash if the index has no such file
/// @param path the path in that archive; empty if the verdict is on the whole archive
/// @param rule the name of the rule that explains a difference, for [UpdateReason#RULE]
/// @param finding how the file differs from its source, or what it newly does. The user's decisions
///   refer to this
public record UpdatedFile(
    String archive,
    String path,
    UpdateReason reason,
    Optional<String> rule,
    Optional<VerificationFinding> finding) {

  public UpdateOutcome outcome() {
    return reason.outcome();
  }

  public UpdatedFile withReason(UpdateReason newReason) {
    return new UpdatedFile(archive, path, newReason, rule, finding);
  }

  /// Keeps the worst verdict on each file, and sorts those worst first. A file has several if it
  /// needs several decisions, or if it was checked for several wheels.
  public static List<UpdatedFile> keepWorst(Stream<UpdatedFile> files) {
    Set<List<String>> seenFiles = new HashSet<>();
    return files
        .sorted(Comparator.comparing(UpdatedFile::reason))
        .filter(file -> seenFiles.add(List.of(file.archive, file.path)))
        .toList();
  }
}
