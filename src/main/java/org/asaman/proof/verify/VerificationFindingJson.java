package org.asaman.proof.verify;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FileTextExcerpt;
import org.asaman.proof.model.FindingCategory;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingPreviewLineSelector;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MachineCodeEquivalenceReport;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;

/// The stored form of a [VerificationFinding].
public record VerificationFindingJson(
    String member,
    FindingCategory concern,
    boolean grave,
    String what,
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<List<FindingPreviewLineSelector.Line>> preview,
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
  /// A [ArchiveDifference].
  public record DifferenceJson(
      ArchiveDifference.Kind kind, String place, String hosted, String made, List<String> lines) {}

  static List<VerificationFindingJson> write(List<VerificationFinding> findings) {
    return findings.stream().map(VerificationFindingJson::of).toList();
  }

  static List<VerificationFinding> read(List<List<VerificationFindingJson>> lists) {
    return lists.stream().flatMap(List::stream).map(VerificationFindingJson::finding).toList();
  }

  private static VerificationFindingJson of(VerificationFinding finding) {
    return new VerificationFindingJson(
        finding.member(),
        finding.concern(),
        finding.concern().isGrave(),
        ResultAndFindingFormatter.what(finding),
        Optional.of(FindingPreviewLineSelector.of(finding, FindingPreviewLineSelector.STORED)),
        finding.differences().stream()
            .map(one ->
                new DifferenceJson(one.kind(), one.place(), one.left(), one.right(), one.lines()))
            .toList(),
        Optional.of(finding.rule()),
        finding
            .fact()
            .filter(fact -> fact instanceof FindingHeadlineDetail.ExplainedBy)
            .map(FindingHeadlineDetail::text),
        finding
            .fact()
            .filter(fact -> !(fact instanceof FindingHeadlineDetail.ExplainedBy))
            .map(FindingHeadlineDetail::text),
        finding
            .fact()
            .filter(fact ->
                finding.rule() == FindingType.ADDED_FILE
                    && fact instanceof FindingHeadlineDetail.SourceFile)
            .map(FindingHeadlineDetail::text),
        finding.published(),
        finding.expected(),
        finding.excerpt(),
        finding.code(),
        finding.identity());
  }

  VerificationFinding finding() {
    FindingType kind = rule.orElse(FindingType.UNNAMED);
    Optional<FindingHeadlineDetail> typed =
        switch (kind) {
          case MISPLACED_FILE, GENERATED_FILE, INSTALLED_BYTECODE, SHARED_DESTINATION ->
              fact.map(FindingHeadlineDetail.SourceFile::new);
          case REQUIREMENTS, ENTRY_POINTS, NOT_DECLARED_IN_COMMIT, CRATE_VERSION ->
              fact.map(FindingHeadlineDetail.Declaration::new);
          case MACHINE_CODE, NEW_IN_UPDATE -> fact.map(FindingHeadlineDetail.Ability::new);
          case OTHER_BUILDER -> fact.map(FindingHeadlineDetail.Builder::new);
          case NOT_CHECKED -> fact.map(FindingHeadlineDetail.Remark::new);
          case UNNAMED -> Optional.of(new FindingHeadlineDetail.Remark(what));
          default ->
              namesake
                  .<FindingHeadlineDetail>map(FindingHeadlineDetail.SourceFile::new)
                  .or(() -> fact.map(FindingHeadlineDetail.AddedLine::new))
                  .or(() -> explainedBy.map(FindingHeadlineDetail.ExplainedBy::new));
        };
    List<ArchiveDifference> lines =
        differences.stream()
            .map(one ->
                new ArchiveDifference(member, one.kind, one.place, one.hosted, one.made, one.lines))
            .toList();
    return new VerificationFinding(
        kind, concern, member, typed, hosted, made, lines, excerpt, code, identity);
  }
}
