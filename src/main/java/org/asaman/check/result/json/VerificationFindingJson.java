package org.asaman.check.result.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.DiffPreviewSelector;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FileTextExcerpt;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.MachineCodeEquivalenceReport;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.gate.facts.VerificationMessageFormatter;

/// The JSON representation of a [VerificationFinding].
///
/// @param member the path of the differing file
/// @param grave true if the difference may add behavior that is not in the source
/// @param what a one-line description of the difference
/// @param fact the detail that the description quotes, such as an added line
/// @param namesake for an added file, the path of a corresponding source file that the build does
///   not install
/// @param hosted true if the published archive contains the file
/// @param made true if the rebuilt wheel, sdist or commit contains the file
public record VerificationFindingJson(
    String member,
    FindingCategory concern,
    boolean grave,
    String what,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<List<DiffPreviewSelector.Line>> preview,
    List<DifferenceJson> differences,
    Optional<FindingType> rule,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("explained-by")
        Optional<String> explainedBy,
    Optional<String> fact,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> namesake,
    boolean hosted,
    boolean made,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<FileTextExcerpt> excerpt,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<MachineCodeEquivalenceReport> code,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<FindingFingerprint> identity) {
  /// The JSON representation of an [ArchiveDifference].
  ///
  /// @param place the location within the file, such as `line 12`
  /// @param hosted the value in the published file
  /// @param made the value in the rebuilt or source file
  public record DifferenceJson(
      ArchiveDifference.Kind kind, String place, String hosted, String made, List<String> lines) {}

  public static List<VerificationFindingJson> fromFindings(List<VerificationFinding> findings) {
    return findings.stream().map(VerificationFindingJson::of).toList();
  }

  public static List<VerificationFinding> toFindings(
      List<List<VerificationFindingJson>> jsonLists) {
    return jsonLists.stream()
        .flatMap(List::stream)
        .map(VerificationFindingJson::toFinding)
        .toList();
  }

  private static VerificationFindingJson of(VerificationFinding finding) {
    Optional<String> ruleName =
        finding.detailText(VerificationFindingDetail.HarmlessDifferenceRuleName.class);
    return new VerificationFindingJson(
        finding.path(),
        finding.category(),
        finding.category().isSevere(),
        VerificationMessageFormatter.describeFinding(finding),
        Optional.of(
            DiffPreviewSelector.selectLines(finding, DiffPreviewSelector.MAX_LINES_IN_JSON)),
        finding.differences().stream()
            .map(difference ->
                new DifferenceJson(
                    difference.kind(),
                    difference.place(),
                    difference.left(),
                    difference.right(),
                    difference.lines()))
            .toList(),
        Optional.of(finding.type()),
        ruleName,
        finding.detailText().filter(_ -> ruleName.isEmpty()),
        finding
            .detailText(VerificationFindingDetail.RelatedFilePath.class)
            .filter(_ -> finding.type() == FindingType.ADDED_FILE),
        finding.existsInPublished(),
        finding.existsInReference(),
        finding.excerpt(),
        finding.machineCodeReport(),
        finding.fingerprint());
  }

  VerificationFinding toFinding() {
    FindingType findingType = rule.orElse(FindingType.UNNAMED);
    Optional<VerificationFindingDetail> messageDetail =
        switch (findingType) {
          case MISPLACED_FILE, GENERATED_FILE, INSTALLED_BYTECODE, SHARED_DESTINATION ->
              fact.map(VerificationFindingDetail.RelatedFilePath::new);
          case REQUIREMENTS, ENTRY_POINTS, NOT_DECLARED_IN_COMMIT, CRATE_VERSION ->
              fact.map(VerificationFindingDetail.ChangedDeclaration::new);
          case MACHINE_CODE, NEW_IN_UPDATE ->
              fact.map(VerificationFindingDetail.NewCapability::new);
          case OTHER_BUILDER -> fact.map(VerificationFindingDetail.BuilderName::new);
          case NOT_CHECKED -> fact.map(VerificationFindingDetail.Remark::new);
          case UNNAMED -> Optional.of(new VerificationFindingDetail.Remark(what));
          default ->
              namesake
                  .<VerificationFindingDetail>map(VerificationFindingDetail.RelatedFilePath::new)
                  .or(() -> fact.map(VerificationFindingDetail.AddedLine::new))
                  .or(() ->
                      explainedBy.map(VerificationFindingDetail.HarmlessDifferenceRuleName::new));
        };
    List<ArchiveDifference> archiveDifferences =
        differences.stream()
            .map(difference ->
                new ArchiveDifference(
                    member,
                    difference.kind,
                    difference.place,
                    difference.hosted,
                    difference.made,
                    difference.lines))
            .toList();
    return new VerificationFinding(
        findingType,
        concern,
        member,
        messageDetail,
        hosted,
        made,
        archiveDifferences,
        excerpt,
        code,
        identity);
  }
}
