package org.asaman.proof.verify;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import org.asaman.proof.model.CodeReport;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Excerpt;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.model.Preview;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;

/// The stored form of a [Finding].
public record FindingJson(
    String member,
    Concern concern,
    boolean grave,
    String what,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<List<Preview.Line>> preview,
    List<DifferenceJson> differences,
    Optional<Rule> rule,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("explained-by")
        Optional<String> explainedBy,
    Optional<String> fact,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> namesake,
    boolean hosted,
    boolean made,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Excerpt> excerpt,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CodeReport> code,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Identity> identity) {
  /// A [Difference].
  public record DifferenceJson(
      Difference.Kind kind, String place, String hosted, String made, List<String> lines) {}

  static List<FindingJson> write(List<Finding> findings) {
    return findings.stream().map(FindingJson::of).toList();
  }

  static List<Finding> read(List<List<FindingJson>> lists) {
    return lists.stream().flatMap(List::stream).map(FindingJson::finding).toList();
  }

  private static FindingJson of(Finding finding) {
    return new FindingJson(
        finding.member(),
        finding.concern(),
        finding.concern().isGrave(),
        ResultText.what(finding),
        Optional.of(Preview.of(finding, Preview.STORED)),
        finding.differences().stream()
            .map(one ->
                new DifferenceJson(one.kind(), one.place(), one.left(), one.right(), one.lines()))
            .toList(),
        Optional.of(finding.rule()),
        finding.fact().filter(fact -> fact instanceof Fact.ExplainedBy).map(Fact::text),
        finding.fact().filter(fact -> !(fact instanceof Fact.ExplainedBy)).map(Fact::text),
        finding
            .fact()
            .filter(fact -> finding.rule() == Rule.ADDED_FILE && fact instanceof Fact.SourceFile)
            .map(Fact::text),
        finding.published(),
        finding.expected(),
        finding.excerpt(),
        finding.code(),
        finding.identity());
  }

  Finding finding() {
    Rule kind = rule.orElse(Rule.UNNAMED);
    Optional<Fact> typed =
        switch (kind) {
          case MISPLACED_FILE, GENERATED_FILE, INSTALLED_BYTECODE, SHARED_DESTINATION ->
              fact.map(Fact.SourceFile::new);
          case REQUIREMENTS, ENTRY_POINTS, NOT_DECLARED_IN_COMMIT, CRATE_VERSION ->
              fact.map(Fact.Declaration::new);
          case MACHINE_CODE, NEW_IN_UPDATE -> fact.map(Fact.Ability::new);
          case OTHER_BUILDER -> fact.map(Fact.Builder::new);
          case NOT_CHECKED -> fact.map(Fact.Remark::new);
          case UNNAMED -> Optional.of(new Fact.Remark(what));
          default ->
              namesake
                  .<Fact>map(Fact.SourceFile::new)
                  .or(() -> fact.map(Fact.AddedLine::new))
                  .or(() -> explainedBy.map(Fact.ExplainedBy::new));
        };
    List<Difference> lines =
        differences.stream()
            .map(
                one -> new Difference(member, one.kind, one.place, one.hosted, one.made, one.lines))
            .toList();
    return new Finding(kind, concern, member, typed, hosted, made, lines, excerpt, code, identity);
  }
}
