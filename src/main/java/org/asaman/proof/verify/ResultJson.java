package org.asaman.proof.verify;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Origin;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.compare.CodeReport;
import org.asaman.proof.compare.Difference;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Excerpt;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.model.Preview;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Publisher;
import org.asaman.proof.model.RebuildAttempt;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.Rebuilt;
import org.asaman.proof.model.Recipe;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/// One wheel of the format `asaman/verify/1`, which reports, the cache and the server's database
/// share.
///
/// Fields are only ever added, so every stored result stays readable.
public record ResultJson(
    String name,
    String version,
    String filename,
    String sha256,
    Result result,
    String summary,
    @JsonProperty("times-copied") boolean timesCopied,
    Optional<Boolean> published,
    Optional<JsonNode> recipe,
    List<Cause> causes,
    List<String> detail,
    List<Member> members,
    String backend,
    int tries,
    double seconds,
    Optional<Publisher> publisher,
    Optional<Rebuilt> rebuilt,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> uploaded,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Votes> votes,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("listed-at")
        Optional<Origin> listedAt,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Contents> contents,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RepositoryJson> repository,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> yanked,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("earlier-sdist")
        Optional<String> earlierSdist) {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  /// A [Finding].
  public record Member(
      String member,
      Concern concern,
      boolean grave,
      String what,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<List<Preview.Line>> preview,
      List<Place> differences,
      Optional<Rule> rule,
      Optional<String> fact,
      boolean hosted,
      boolean made,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Excerpt> excerpt,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CodeReport> code,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Identity> identity) {
    public static Member of(Finding finding) {
      return new Member(
          finding.member(),
          finding.concern(),
          finding.concern().isGrave(),
          ResultText.what(finding),
          Optional.of(Preview.of(finding, Preview.STORED)),
          finding.differences().stream()
              .map(one -> new Place(one.kind(), one.place(), one.left(), one.right(), one.lines()))
              .toList(),
          Optional.of(finding.rule()),
          finding.fact(),
          finding.hosted(),
          finding.made(),
          finding.excerpt(),
          finding.code(),
          finding.identity());
    }

    Finding finding() {
      return new Finding(
          rule.orElse(Rule.UNNAMED),
          concern,
          member,
          rule.isPresent() ? fact : Optional.of(what),
          hosted,
          made,
          differences.stream()
              .map(one ->
                  new Difference(
                      member, one.kind(), one.place(), one.hosted(), one.made(), one.lines()))
              .toList(),
          excerpt,
          code,
          identity);
    }
  }

  /// A [ContentOutcome].
  ///
  /// @param plan `exact` or `open`; results of older rules have none
  public record Contents(
      String result,
      String summary,
      List<Member> members,
      List<FileOrigin> origins,
      Optional<String> plan,
      Optional<List<Member>> notes) {
    static Contents of(ContentOutcome outcome) {
      return new Contents(
          outcome.word(),
          outcome.summary(),
          outcome.findings().stream().map(Member::of).toList(),
          outcome.origins(),
          Optional.of(outcome.openPlan() ? "open" : "exact"),
          Optional.of(outcome.notes().stream().map(Member::of).toList()));
    }

    ContentOutcome outcome() {
      return new ContentOutcome(
          Stream.concat(members.stream(), notes.orElse(List.of()).stream())
              .map(Member::finding)
              .toList(),
          origins,
          !plan.equals(Optional.of("exact")));
    }
  }

  /// A [Difference].
  public record Place(
      Difference.Kind kind, String place, String hosted, String made, List<String> lines) {}

  public static ResultJson of(VerificationResult wheel) {
    Artifact artifact = wheel.artifact();
    RebuildOutcome outcome = wheel.rebuild();
    RebuildAttempt attempt = wheel.attempt();
    Publication publication = wheel.publication();
    return new ResultJson(
        artifact.name(),
        artifact.version(),
        artifact.filename(),
        artifact.sha256(),
        outcome.result(),
        outcome.summary(),
        outcome.timesCopied(),
        Optional.of(!wheel.isAltered())
            .filter(_ -> wheel.isAltered() || publication.status() == Publication.Status.PUBLISHED),
        attempt.recipe().map(Recipe::json),
        outcome.causes(),
        outcome.remarks(),
        outcome.findings().stream().map(Member::of).toList(),
        attempt.backend(),
        attempt.tries(),
        attempt.time().toMillis() / 1000.0,
        publication.publisher(),
        attempt.rebuilt(),
        publication.uploaded(),
        wheel.votes(),
        wheel.listedAt(),
        wheel.contents().map(Contents::of),
        wheel.repository().map(RepositoryJson::of),
        publication.yanked(),
        publication.earlierSdist().map(Version::toString));
  }

  public static String write(VerificationResult wheel) {
    return JSON.writeValueAsString(of(wheel));
  }

  public static VerificationResult read(String text) {
    return JSON.readValue(text, ResultJson.class).typed();
  }

  private VerificationResult typed() {
    return new VerificationResult(
        new Artifact(name, version, filename, sha256),
        new RebuildOutcome(
            result,
            summary,
            timesCopied,
            causes,
            detail,
            members.stream().map(Member::finding).toList()),
        new RebuildAttempt(
            backend,
            recipe.filter(JsonNode::isObject).map(Recipe::of),
            rebuilt,
            tries,
            Duration.ofMillis(Math.round(seconds * 1000))),
        new Publication(
            published
                .map(same -> same ? Publication.Status.PUBLISHED : Publication.Status.ALTERED)
                .orElse(Publication.Status.NOT_ASKED),
            publisher,
            uploaded,
            yanked,
            earlierSdist.flatMap(Version::tryParse),
            List.of()),
        votes,
        listedAt,
        contents.map(Contents::outcome),
        repository.map(RepositoryJson::outcome));
  }
}
