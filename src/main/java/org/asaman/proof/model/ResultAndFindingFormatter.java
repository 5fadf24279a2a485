package org.asaman.proof.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.Release;

/// Words results and findings. Signed statements and the server store these words too.
public final class ResultAndFindingFormatter {
  /// What the processor runs and reads; all else tells of the making.
  private static final Set<String> LOADED =
      Set.of(".text", ".rodata", ".data", ".init", ".fini", ".init_array", ".fini_array", ".plt");

  private static final Pattern MACHINE_CODE = Pattern.compile(".*\\.(so|pyd|dll|dylib|exe)");

  private ResultAndFindingFormatter() {}

  /// Said of a match that has the published files' own times.
  static final String COPIED = "except for timestamps";

  public static final String OTHER_COMPILER =
      "only machine code differs, as it does with another compiler";

  public static String noted(boolean hasNotes, String summary) {
    return (hasNotes ? "passes with notes; otherwise " : "") + summary;
  }

  /// What to look at, in one line.
  static String summary(
      Release release,
      WheelMatchLevel result,
      List<VerificationFinding> findings,
      List<String> remarks,
      List<MismatchOrFailureCause> causes) {
    return switch (result) {
      case MATCH -> "";
      case REPACKED -> "only the archive or the package's description differs";
      case EQUIVALENT ->
          causes.contains(MismatchOrFailureCause.OTHER_INSTRUCTIONS)
              ? MismatchOrFailureCause.OTHER_INSTRUCTIONS.sentence()
              : "its machine code has the same instructions and data as a rebuild";
      case COMPILED ->
          causes.contains(MismatchOrFailureCause.NOT_PROVEN) ? remarks.getFirst() : OTHER_COMPILER;
      case DIFFERS, UNKNOWN ->
          !findings.isEmpty()
              ? worst(findings)
              : remarks.stream()
                  .map(remark ->
                      remark
                          .replaceFirst("^\\Q" + release.displayName() + ": \\E", "")
                          .replaceFirst(
                              "^source distribution: not found", "has no source distribution"))
                  .findFirst()
                  .orElseGet(() -> causes.getFirst().sentence());
    };
  }

  /// The first finding, and how many more make the wheel differ.
  public static String worst(List<VerificationFinding> findings) {
    long differing = findings.stream().filter(finding -> finding.differs()).count();
    if (VerificationFinding.isOwnCodeProven(findings) && differing > 0) {
      return "its own machine code is proven, but not the "
          + (differing == 1 ? "library" : differing + " libraries")
          + " that its publisher added";
    }
    return findings.getFirst().member() + " " + what(findings.getFirst()) + andMore(differing - 1);
  }

  /// Says after a file's name how many more there are.
  public static String andMore(long files) {
    return files < 1 ? "" : " (and " + files + (files == 1 ? " more file)" : " more files)");
  }

  /// What differs in a member, in one line.
  public static String what(VerificationFinding member) {
    return byRule(member) + member.code().map(code -> "; " + code.sentence()).orElse("");
  }

  private static String byRule(VerificationFinding member) {
    return switch (member.rule()) {
      case ADDED_FILE -> addedFile(member);
      case CHANGED_FILE -> change(member, "the source");
      case MACHINE_CODE -> changedMachineCode(member);
      case OTHER_COMPILER -> machineCode(member.differences());
      case EQUIVALENT_CODE -> "has other bytes than the rebuilt file";
      case BUNDLED_LIBRARY ->
          "is a library of another system, added after the build"
              + member.identity().map(file -> " (sha256:" + file.sha256() + ")").orElse("");
      case ENTRY_POINTS -> "defines other commands or plug-ins" + detail(member);
      case REQUIREMENTS -> "requires other packages or another Python" + detail(member);
      case SOURCE_FILE ->
          member.expected()
              ? "is as in the source distribution, but a rebuild changes it"
              : "is in the source distribution, but a rebuild leaves it out";
      case MISSING_CONTENT ->
          member.published()
              ? "lacks lines that the source gives"
              : "is missing, but a rebuild has it";
      case GZIP -> "was packed with gzip after the build";
      case METADATA, ENTRY_POINTS_FORMAT ->
          member.fact().isPresent()
              ? "has another spelling or order, which installers may act on"
              : "describes the package differently";
      case WHEEL_TAGS, SBOM, BUILD_NOTE, SOURCE_DOCUMENT -> "describes the package differently";
      case TEMPLATE -> "differs only in what a build tool writes from a template";
      case STRAY_FILE -> "is outside what the settings build or install";
      case UNUSED_FILE -> "is left out, and the package does not need it";
      case COPY -> "is a copy of another file of the source";
      case BUILT_CODE -> "is machine code that the project declares";
      case EMPTY_MARKER -> "is an empty file that a rebuild does not have";
      case PURE_FALLBACK -> "is compiled by a rebuild, and left out of this pure wheel";
      case HIDDEN_FILE -> "is a hidden file that only a rebuild has";
      case LINE_ENDS -> "differs only in line ends";
      case FILE_TYPE -> "is a link in only one of the two wheels";
      case EXECUTABLE_BIT -> "has another executable bit than its source gives";
      case EMPTY_FOLDER ->
          member.published()
              ? "is an empty folder that the source does not give"
              : "is missing, but a build has this empty folder";
      case SHARED_DESTINATION -> "is installed at the same path as another file" + detail(member);
      case BROKEN_SDIST -> "gives no usable wheel, though its commit does" + detail(member);
      case NOT_BUILT_FROM_COMMIT -> notBuiltFromCommit(member);
      case OTHER_RECIPE -> "is not as pip or uv would build it from the source" + detail(member);
      case FOREIGN_RECORD ->
          "is malformed, or lists files of others, which uninstalling would delete";
      case MISPLACED_FILE ->
          "equals "
              + member.fact().map(FindingHeadlineDetail::text).orElse("a file")
              + " of the source distribution, but the project's layout does not install it here";
      case UNEXPECTED_MACHINE_CODE ->
          "is machine code that nothing in the source distribution accounts for";
      case CRATE_VERSION ->
          "has a crate in a version that Cargo would not have chosen at its upload"
              + detail(member);
      case MISSING_MODULE -> "is missing, but the source distribution has it";
      case GENERATED_FILE ->
          "does not follow from "
              + member.fact().map(FindingHeadlineDetail::text).orElse("its input");
      case MALFORMED_METADATA -> "is missing or malformed";
      case NOT_IN_COMMIT ->
          "is not in the commit"
              + (member.role() == FileExecutionRisk.STARTUP
                  ? ", and runs whenever Python starts"
                  : "");
      case CHANGED_SINCE_COMMIT -> change(member, "the commit");
      case CHANGED_SINCE_ACCEPTED -> change(member, "the accepted file");
      case NEW_IN_UPDATE -> member.fact().map(FindingHeadlineDetail::text).orElse("");
      case ONLY_IN_COMMIT -> "is missing, but the commit has it";
      case NOT_DECLARED_IN_COMMIT -> "differs from what the commit declares" + detail(member);
      case NOT_CHECKED -> "could not be checked" + detail(member);
      case LINK -> "is a link";
      case INSTALLED_CHANGED -> "was changed after installation";
      case INSTALLED_REMOVED -> "was removed after installation";
      case INSTALLED_STRAY -> "belongs to no package";
      case INSTALLED_LINK -> "is a link, which no wheel has";
      case INSTALLED_LAUNCHER ->
          "is not a launcher that a known installer writes for this environment";
      case INSTALLED_OWN_FILE ->
          "is neither a copy from your project nor a known way into it: if the project has changed, install it again";
      case INSTALLED_PYTHON -> "is not the environment's base Python";
      case INSTALLED_BYTECODE ->
          "is not the bytecode of "
              + member.fact().map(FindingHeadlineDetail::text).orElse("its module");
      case OTHER_BUILDER -> otherBuilder(member);
      case UNNAMED -> member.fact().map(FindingHeadlineDetail::text).orElse("");
      case RECORD -> "lists different hashes";
      case ARCHIVE -> archive(member);
    };
  }

  private static String addedFile(VerificationFinding member) {
    return MACHINE_CODE.matcher(member.member()).matches() && !member.differences().isEmpty()
        ? "is compiled, and a rebuild lacks it: the publisher may have used a switch"
        : member
                .fact()
                .filter(FindingHeadlineDetail.SourceFile.class::isInstance)
                .map(own ->
                    "is not among the files that the source installs, though the source has "
                        + own.text())
                .orElse("is not in the source distribution")
            + (FileExecutionRisk.of(member.member()) == FileExecutionRisk.STARTUP
                ? ", and runs whenever Python starts"
                : "");
  }

  private static String changedMachineCode(VerificationFinding member) {
    return member
        .fact()
        .map(FindingHeadlineDetail::text)
        .map(what -> what + ", and the rebuilt file does not")
        .orElse("contains different machine code");
  }

  private static String notBuiltFromCommit(VerificationFinding member) {
    return !member.expected()
        ? "gets installed, but a build of the commit lacks it"
        : member.published()
            ? change(member, "a build of the commit")
            : "is missing, but a build of the commit installs it";
  }

  private static String otherBuilder(VerificationFinding member) {
    return member.differences().stream()
        .map(ArchiveDifference::place)
        .distinct()
        .limit(3)
        .collect(
            Collectors.joining(
                ", ",
                "is different for "
                    + member.fact().map(FindingHeadlineDetail::text).orElse("")
                    + " (",
                ")"));
  }

  private static String archive(VerificationFinding member) {
    return member.differences().stream()
        .map(ArchiveDifference::place)
        .distinct()
        .collect(Collectors.joining(", ", "differs in ", ""));
  }

  private static String change(VerificationFinding file, String other) {
    List<ArchiveDifference> all = file.differences();
    Optional<String> dropped =
        VerificationFinding.lines(all).stream()
            .filter(line -> line.startsWith("+") && !line.substring(1).isBlank())
            .map(line -> line.substring(1).strip())
            .findFirst();
    if (file.fact().filter(FindingHeadlineDetail.AddedLine.class::isInstance).isPresent()) {
      return "has a line that " + other + " does not give: " + file.fact().get().text();
    }
    if (all.isEmpty() || all.getFirst().kind() != ArchiveDifference.Kind.TEXT) {
      return "has other bytes than "
          + other
          + all.stream()
              .findFirst()
              .map(one -> " (%s: %s, not %s)".formatted(one.place(), one.left(), one.right()))
              .orElse("");
    }
    return VerificationFinding.added(all)
        .map(line -> "has a line in another place than " + other + ": " + line)
        .or(() -> dropped.map(line -> "lacks a line that " + other + " gives: " + line))
        .orElse("has other blank lines than " + other + ", in " + all.getFirst().place());
  }

  private static String machineCode(List<ArchiveDifference> differences) {
    TreeMap<String, ArchiveDifference> sections = new TreeMap<>();
    for (ArchiveDifference difference : differences) {
      if (difference.place().startsWith("section ")) {
        sections.put(difference.place().substring(8), difference);
      }
    }
    List<String> words = new ArrayList<>();
    ArchiveDifference comment = sections.get(".comment");
    if (comment != null) {
      words.add(
          "compiled by " + compilers(comment, "-") + ", and here by " + compilers(comment, "+"));
    }
    ArchiveDifference debug = sections.get(".debug_info");
    if (debug != null && debug.left().isEmpty()) {
      words.add("its debug information was removed");
    }
    Set<String> loaded = new TreeSet<>(sections.keySet());
    loaded.retainAll(LOADED);
    words.add(
        sections.isEmpty()
            ? "its bytes differ"
            : loaded.isEmpty()
                ? "the code itself is the same"
                : "other code or data (" + String.join(" ", loaded) + ")");
    return String.join("; ", words);
  }

  private static String compilers(ArchiveDifference comment, String sign) {
    String compilers =
        VerificationFinding.lines(List.of(comment)).stream()
            .filter(line -> line.startsWith(sign))
            .map(line -> line.substring(1))
            .collect(Collectors.joining(" and "));
    return compilers.isEmpty() ? "an unknown compiler" : compilers;
  }

  private static String detail(VerificationFinding finding) {
    return finding.fact().map(FindingHeadlineDetail::text).map(fact -> ": " + fact).orElse("");
  }
}
