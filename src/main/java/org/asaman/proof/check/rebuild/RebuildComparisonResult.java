package org.asaman.proof.check.rebuild;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.ByteForByteMatchStatus;
import org.asaman.proof.model.FindingCategory;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;

/// How near one wheel that was made comes to the hosted one.
///
/// @param sameName whether it has the hosted one's name
/// @param differsWithAnyTools whether the published wheel adds a file or changes one that the build
///   only copies
record RebuildComparisonResult(
    RebuildSimilarityLevel grade,
    ByteForByteMatchStatus archive,
    List<VerificationFinding> members,
    List<MismatchOrFailureCause> causes,
    PublishedWheelRebuilder.RebuiltWheel made,
    boolean sameName,
    boolean madeMachineCode,
    boolean differsWithAnyTools) {
  static final Comparator<RebuildComparisonResult> NEAREST_FIRST =
      Comparator.comparing(RebuildComparisonResult::grade)
          .thenComparing(judged -> !judged.sameName())
          .thenComparingInt(judged -> judged.members().size())
          .thenComparingInt(RebuildComparisonResult::lines);

  WheelMatchLevel result() {
    return WheelMatchLevel.ofRebuild(archive, members);
  }

  /// The findings as the search for a recipe weighs them. Modes and folders show among the
  /// differences of the archive.
  static List<VerificationFinding> likeness(List<VerificationFinding> findings) {
    return findings.stream()
        .filter(one -> !one.rule().isAboutEntries())
        .map(VerificationFinding::excused)
        .toList();
  }

  /// How many lines differ, for what is alike in all else.
  private int lines() {
    return members.stream()
        .flatMap(member -> member.differences().stream())
        .mapToInt(difference -> 1 + difference.lines().size())
        .sum();
  }

  /// Whether machine code differs, which no recipe can mend, and beside it nothing of the source or
  /// the metadata but what repairing changes.
  boolean machineCodeAlone() {
    return members.stream()
            .map(VerificationFinding::concern)
            .anyMatch(Set.of(FindingCategory.MACHINE_CODE, FindingCategory.COMPILED)::contains)
        && likeness(members).stream()
            .allMatch(member ->
                switch (member.concern()) {
                  case MACHINE_CODE, COMPILED, GRAFTED, INERT, RECORD, ARCHIVE -> true;
                  case METADATA -> member.member().matches(".*/(WHEEL|sboms/.*)");
                  default -> false;
                });
  }

  /// Whether the hosted wheel only has more files, of which the source has none and which no tool
  /// generates.
  boolean onlyHasMore() {
    return likeness(members).stream()
        .allMatch(member ->
            switch (member.concern()) {
              case RECORD, ARCHIVE -> true;
              case NOT_IN_SDIST, INERT, METADATA ->
                  member.isInstalled()
                      && !member.expected()
                      && !WheelArchiveProperties.hasLibraryName(member.member())
                      && !RebuildMismatchCauseFinder.isVersionFile(member.member());
              default -> false;
            });
  }

  /// Whether the files differ only in the order or spelling of the same requirements.
  boolean onlyListsRequirementsDifferently() {
    return likeness(members).stream()
        .allMatch(member ->
            switch (member.rule()) {
              case RECORD, ARCHIVE -> true;
              case METADATA ->
                  member.differences().stream()
                      .map(ArchiveDifference::place)
                      .toList()
                      .equals(List.of("field Requires-Dist"));
              default -> false;
            });
  }

  /// Whether another recipe cannot help: the wheels differ only in files that the source
  /// distribution does not explain, and that no other tool or Python would write.
  boolean confirms(Set<String> unexplained) {
    return sameName
        && differsWithAnyTools
        && members.stream()
            .filter(member -> member.differs())
            .map(VerificationFinding::member)
            .allMatch(path -> unexplained.contains(path) && !dependsOnTools(path));
  }

  private static boolean dependsOnTools(String path) {
    return VerificationFinding.isInfo(path)
        || WheelArchiveProperties.hasLibraryName(path)
        || RebuildMismatchCauseFinder.isVersionFile(path)
        || path.matches(".*(-nspkg\\.pth|\\.pyc|\\.data/scripts/.*)");
  }

  /// For a hermetic release, or a source that asks for no machine code: what only looks like a
  /// rebuild must not pass.
  RebuildComparisonResult withProofRequired() {
    return with(
        members.stream()
            .map(one ->
                one.rule() == FindingType.OTHER_COMPILER
                    ? one.as(FindingType.UNEXPECTED_MACHINE_CODE).naming(Optional.empty())
                    : one)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList(),
        List.of());
  }

  RebuildComparisonResult with(
      List<VerificationFinding> findings, List<MismatchOrFailureCause> more) {
    return new RebuildComparisonResult(
        grade,
        archive,
        findings,
        Stream.concat(causes.stream(), more.stream()).toList(),
        made,
        sameName,
        madeMachineCode,
        differsWithAnyTools);
  }

  RebuildComparisonResult plus(List<VerificationFinding> notes) {
    return notes.isEmpty()
        ? this
        : with(
            Stream.concat(members.stream(), notes.stream())
                .sorted(VerificationFinding.WORST_FIRST)
                .toList(),
            List.of());
  }
}
