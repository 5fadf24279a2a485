package org.asaman.proof.check.rebuild;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// Names why a wheel that was made is not the hosted one.
record Causes(WheelFacts hosted, WheelFacts made, SdistContent sdist, WheelPair wheels) {
  private static final Pattern VERSION_FILE =
      Pattern.compile(
          "(^|/)_*(version|git_|scm_|build_info|release)[^/]*\\.(py|pyi|txt|json)$",
          Pattern.CASE_INSENSITIVE);

  /// The causes of a grade, the most telling first.
  List<Cause> of(Grade grade, List<Finding> members, String hostedName, String madeName) {
    if (grade == Grade.IDENTICAL) {
      return List.of();
    }
    if (grade == Grade.IDENTICAL_WITH_CLOCK) {
      return List.of(Cause.CLOCK);
    }
    Set<Cause> causes = EnumSet.noneOf(Cause.class);
    if (onlyLineEndings(members)) {
      causes.add(Cause.LINE_ENDINGS);
    } else {
      if (made.hasMachineCode() != hosted.hasMachineCode()) {
        causes.add(Cause.EXTENSION_MODULES);
      }
      members.forEach(member -> content(member, causes));
    }
    members.stream()
        .filter(member -> member.concern() == Concern.ARCHIVE)
        .flatMap(member -> member.differences().stream())
        .forEach(difference -> archive(difference.place(), causes));
    if (isRepaired(hostedName) && !isRepaired(madeName)) {
      causes.removeAll(Set.of(Cause.ORDER, Cause.ARCHIVE));
      causes.add(Cause.REPAIRED);
    }
    if (!hostedName.equals(madeName) && grade == Grade.SAME_CONTENT) {
      causes.add(Cause.EDITED);
    }
    if (causes.isEmpty()) {
      causes.add(Cause.UNEXPLAINED);
    }
    return List.copyOf(causes);
  }

  private boolean onlyLineEndings(List<Finding> members) {
    List<String> differing =
        members.stream()
            .filter(member -> member.concern().compareTo(Concern.RECORD) < 0)
            .map(Finding::member)
            .toList();
    return !differing.isEmpty() && differing.stream().allMatch(wheels::sameLines);
  }

  private void content(Finding difference, Set<Cause> causes) {
    String member = difference.member();
    if (difference.rule() == Rule.UNUSED_FILE) {
      causes.add(Cause.CHECKOUT);
      return;
    }
    if (difference.rule() == Rule.LINE_ENDS || difference.rule() == Rule.TEMPLATE) {
      causes.add(
          difference.rule() == Rule.LINE_ENDS
              ? Cause.LINE_ENDINGS
              : isVersionFile(member) ? Cause.VERSION_FILE : Cause.GENERATED);
      return;
    }
    switch (difference.concern()) {
      case COMPRESSED -> causes.add(Cause.COMPRESSED);
      case NOT_IN_SDIST, LESS, MORE_FILES -> causes.add(presence(member));
      case OTHER_CODE ->
          causes.add(
              isVersionFile(member)
                  ? Cause.VERSION_FILE
                  : sdist.has(made.sha256(member)) ? Cause.CHECKOUT : Cause.GENERATED);
      case MACHINE_CODE, COMPILED, EQUIVALENT -> causes.add(Cause.COMPILER);
      case GRAFTED -> causes.add(Cause.GRAFTED);
      case ENTRY_POINTS, REQUIREMENTS, INERT -> causes.add(Cause.CHECKOUT);
      case METADATA ->
          causes.add(
              member.contains("/sboms/")
                  ? Cause.SBOM
                  : member.endsWith("/WHEEL") && isTagsOnly(difference)
                      ? Cause.REPAIRED
                      : Cause.TOOLS);
      case RECORD, ARCHIVE -> {}
    }
  }

  private Cause presence(String member) {
    return isVersionFile(member)
        ? Cause.VERSION_FILE
        : WheelFacts.hasLibraryName(member) ? Cause.EXTENSION_MODULES : Cause.CHECKOUT;
  }

  static boolean isVersionFile(String member) {
    return VERSION_FILE.matcher(member).find();
  }

  private static boolean isTagsOnly(Finding member) {
    return member.differences().stream().map(Difference::place).allMatch("field Tag"::equals);
  }

  private static boolean isRepaired(String wheel) {
    return wheel.matches(".*-[^-]*(many|musl)linux[^-]*\\.whl");
  }

  private static void archive(String place, Set<Cause> causes) {
    switch (place) {
      case "times" -> causes.add(Cause.CLOCK);
      case "modes" -> causes.add(Cause.MODES);
      case "order" -> causes.add(Cause.ORDER);
      case "compression" -> causes.add(Cause.COMPRESSION);
      case "folders", "flags", "encoding" -> causes.add(Cause.ARCHIVE);
      default -> {}
    }
  }
}
