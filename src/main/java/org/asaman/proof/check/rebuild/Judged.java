package org.asaman.proof.check.rebuild;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.SameArchive;

/// How near one wheel that was made comes to the hosted one.
///
/// @param sameName whether it has the hosted one's name
/// @param differsWithAnyTools whether the published wheel adds a file or changes one that the build
///   only copies
record Judged(
    Grade grade,
    SameArchive archive,
    List<Finding> members,
    List<Cause> causes,
    PublishedWheelRebuilder.RebuiltWheel made,
    boolean sameName,
    boolean madeMachineCode,
    boolean differsWithAnyTools) {
  static final Comparator<Judged> NEAREST_FIRST =
      Comparator.comparing(Judged::grade)
          .thenComparing(judged -> !judged.sameName())
          .thenComparingInt(judged -> judged.members().size())
          .thenComparingInt(Judged::lines);

  Result result() {
    return Result.ofRebuild(archive, members);
  }

  /// The findings as the search for a recipe weighs them. Modes and folders show among the
  /// differences of the archive.
  static List<Finding> likeness(List<Finding> findings) {
    return findings.stream()
        .filter(one -> !one.rule().isAboutEntries())
        .map(Finding::excused)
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
            .map(Finding::concern)
            .anyMatch(Set.of(Concern.MACHINE_CODE, Concern.COMPILED)::contains)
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
                      && !WheelFacts.hasLibraryName(member.member())
                      && !Causes.isVersionFile(member.member());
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
                      .map(Difference::place)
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
            .map(Finding::member)
            .allMatch(path -> unexplained.contains(path) && !dependsOnTools(path));
  }

  private static boolean dependsOnTools(String path) {
    return Finding.isInfo(path)
        || WheelFacts.hasLibraryName(path)
        || Causes.isVersionFile(path)
        || path.matches(".*(-nspkg\\.pth|\\.pyc|\\.data/scripts/.*)");
  }

  /// For a hermetic release, or a source that asks for no machine code: what only looks like a
  /// rebuild must not pass.
  Judged withProofRequired() {
    return with(
        members.stream()
            .map(one ->
                one.rule() == Rule.OTHER_COMPILER
                    ? one.as(Rule.UNEXPECTED_MACHINE_CODE).naming(Optional.empty())
                    : one)
            .sorted(Finding.WORST_FIRST)
            .toList(),
        List.of());
  }

  Judged with(List<Finding> findings, List<Cause> more) {
    return new Judged(
        grade,
        archive,
        findings,
        Stream.concat(causes.stream(), more.stream()).toList(),
        made,
        sameName,
        madeMachineCode,
        differsWithAnyTools);
  }

  Judged plus(List<Finding> notes) {
    return notes.isEmpty()
        ? this
        : with(
            Stream.concat(members.stream(), notes.stream()).sorted(Finding.WORST_FIRST).toList(),
            List.of());
  }
}
