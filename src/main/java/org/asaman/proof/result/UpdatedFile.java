package org.asaman.proof.result;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The verdict on one file in a wheel or sdist of a dependency update.
///
/// @param archive the file name of the wheel or sdist, or its locked hash if the index has no file
///   with that hash
/// @param path the path in that archive; empty if the verdict is on the whole archive
/// @param rule for [UpdateReason#RULE], the name of the rule that judged the file's difference
///   harmless
/// @param finding the file's difference from its source, or its new risky behavior. This is what
///   the user can accept in `asaman-accepted.toml`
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

  /// Returns only the worst verdict for each file, sorted from worst to best. A file can have
  /// several verdicts: one for each of its findings, or one for each wheel that it was checked for.
  public static List<UpdatedFile> keepWorst(Stream<UpdatedFile> files) {
    Set<List<String>> seenFiles = new HashSet<>();
    return files
        .sorted(Comparator.comparing(UpdatedFile::reason))
        .filter(file -> seenFiles.add(List.of(file.archive, file.path)))
        .toList();
  }
}
