package org.asaman.proof.check.rebuild;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FindingCategory;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationFinding;

/// Names why a wheel that was made is not the hosted one.
record RebuildMismatchCauseFinder(
    WheelArchiveProperties hosted,
    WheelArchiveProperties made,
    SdistPathsByHash sdist,
    PublishedAndRebuiltWheels wheels) {
  private static final Pattern VERSION_FILE =
      Pattern.compile(
          "(^|/)_*(version|git_|scm_|build_info|release)[^/]*\\.(py|pyi|txt|json)$",
          Pattern.CASE_INSENSITIVE);

  /// The causes of a grade, the most telling first.
  List<MismatchOrFailureCause> of(
      RebuildSimilarityLevel grade,
      List<VerificationFinding> members,
      String hostedName,
      String madeName) {
    if (grade == RebuildSimilarityLevel.IDENTICAL) {
      return List.of();
    }
    if (grade == RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK) {
      return List.of(MismatchOrFailureCause.CLOCK);
    }
    Set<MismatchOrFailureCause> causes = EnumSet.noneOf(MismatchOrFailureCause.class);
    if (onlyLineEndings(members)) {
      causes.add(MismatchOrFailureCause.LINE_ENDINGS);
    } else {
      if (made.hasMachineCode() != hosted.hasMachineCode()) {
        causes.add(MismatchOrFailureCause.EXTENSION_MODULES);
      }
      members.forEach(member -> content(member, causes));
    }
    members.stream()
        .filter(member -> member.concern() == FindingCategory.ARCHIVE)
        .flatMap(member -> member.differences().stream())
        .forEach(difference -> archive(difference.place(), causes));
    if (isRepaired(hostedName) && !isRepaired(madeName)) {
      causes.removeAll(Set.of(MismatchOrFailureCause.ORDER, MismatchOrFailureCause.ARCHIVE));
      causes.add(MismatchOrFailureCause.REPAIRED);
    }
    if (!hostedName.equals(madeName) && grade == RebuildSimilarityLevel.SAME_CONTENT) {
      causes.add(MismatchOrFailureCause.EDITED);
    }
    if (causes.isEmpty()) {
      causes.add(MismatchOrFailureCause.UNEXPLAINED);
    }
    return List.copyOf(causes);
  }

  private boolean onlyLineEndings(List<VerificationFinding> members) {
    List<String> differing =
        members.stream()
            .filter(member -> member.concern().compareTo(FindingCategory.RECORD) < 0)
            .map(VerificationFinding::member)
            .toList();
    return !differing.isEmpty() && differing.stream().allMatch(wheels::sameLines);
  }

  private void content(VerificationFinding difference, Set<MismatchOrFailureCause> causes) {
    String member = difference.member();
    if (difference.rule() == FindingType.UNUSED_FILE) {
      causes.add(MismatchOrFailureCause.CHECKOUT);
      return;
    }
    if (difference.rule() == FindingType.LINE_ENDS || difference.rule() == FindingType.TEMPLATE) {
      causes.add(
          difference.rule() == FindingType.LINE_ENDS
              ? MismatchOrFailureCause.LINE_ENDINGS
              : isVersionFile(member)
                  ? MismatchOrFailureCause.VERSION_FILE
                  : MismatchOrFailureCause.GENERATED);
      return;
    }
    switch (difference.concern()) {
      case COMPRESSED -> causes.add(MismatchOrFailureCause.COMPRESSED);
      case NOT_IN_SDIST, LESS, MORE_FILES -> causes.add(presence(member));
      case OTHER_CODE ->
          causes.add(
              isVersionFile(member)
                  ? MismatchOrFailureCause.VERSION_FILE
                  : sdist.has(made.sha256(member))
                      ? MismatchOrFailureCause.CHECKOUT
                      : MismatchOrFailureCause.GENERATED);
      case MACHINE_CODE, COMPILED, EQUIVALENT -> causes.add(MismatchOrFailureCause.COMPILER);
      case GRAFTED -> causes.add(MismatchOrFailureCause.GRAFTED);
      case ENTRY_POINTS, REQUIREMENTS, INERT -> causes.add(MismatchOrFailureCause.CHECKOUT);
      case METADATA ->
          causes.add(
              member.contains("/sboms/")
                  ? MismatchOrFailureCause.SBOM
                  : member.endsWith("/WHEEL") && isTagsOnly(difference)
                      ? MismatchOrFailureCause.REPAIRED
                      : MismatchOrFailureCause.TOOLS);
      case RECORD, ARCHIVE -> {}
    }
  }

  private MismatchOrFailureCause presence(String member) {
    return isVersionFile(member)
        ? MismatchOrFailureCause.VERSION_FILE
        : WheelArchiveProperties.hasLibraryName(member)
            ? MismatchOrFailureCause.EXTENSION_MODULES
            : MismatchOrFailureCause.CHECKOUT;
  }

  static boolean isVersionFile(String member) {
    return VERSION_FILE.matcher(member).find();
  }

  private static boolean isTagsOnly(VerificationFinding member) {
    return member.differences().stream()
        .map(ArchiveDifference::place)
        .allMatch("field Tag"::equals);
  }

  private static boolean isRepaired(String wheel) {
    return wheel.matches(".*-[^-]*(many|musl)linux[^-]*\\.whl");
  }

  private static void archive(String place, Set<MismatchOrFailureCause> causes) {
    switch (place) {
      case "times" -> causes.add(MismatchOrFailureCause.CLOCK);
      case "modes" -> causes.add(MismatchOrFailureCause.MODES);
      case "order" -> causes.add(MismatchOrFailureCause.ORDER);
      case "compression" -> causes.add(MismatchOrFailureCause.COMPRESSION);
      case "folders", "flags", "encoding" -> causes.add(MismatchOrFailureCause.ARCHIVE);
      default -> {}
    }
  }
}
