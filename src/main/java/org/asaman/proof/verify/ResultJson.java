package org.asaman.proof.verify;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Publisher;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.SourceOutcome;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.recipe.Rebuilt;
import org.asaman.proof.recipe.Recipe;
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
    Optional<Boolean> noted,
    Optional<Boolean> published,
    Optional<JsonNode> recipe,
    List<Cause> causes,
    List<String> detail,
    List<FindingJson> members,
    String backend,
    int tries,
    double seconds,
    Optional<Publisher> publisher,
    Optional<Rebuilt> rebuilt,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> image,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> uploaded,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Votes> votes,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("listed-at")
        Optional<LineLocation> listedAt,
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

  /// A [Screening].
  ///
  /// @param plan `exact` or `open`; results of older rules have none
  public record Contents(
      VerificationResultLabel result,
      String summary,
      List<FindingJson> members,
      List<FileOrigin> origins,
      Optional<String> plan,
      Optional<List<FindingJson>> notes) {
    static Contents of(Screening outcome) {
      return new Contents(
          outcome.word(),
          outcome.summary(),
          FindingJson.write(outcome.withoutNotes()),
          outcome.origins(),
          Optional.of(outcome.openPlan() ? "open" : "exact"),
          Optional.of(FindingJson.write(outcome.notes())));
    }

    Screening outcome() {
      return new Screening(
          FindingJson.read(List.of(members, notes.orElse(List.of()))),
          origins,
          !plan.equals(Optional.of("exact")));
    }
  }

  public static ResultJson of(VerificationResult wheel) {
    Artifact artifact = wheel.artifact();
    // The format has the screen's findings only in `contents`.
    WheelOutcome outcome =
        wheel.outcome() instanceof Screening screening
            ? screening.with(List.of())
            : wheel.outcome();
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
        Optional.of(outcome.noted()),
        Optional.of(!wheel.isAltered())
            .filter(_ -> wheel.isAltered() || publication.status() == Publication.Status.PUBLISHED),
        attempt.recipe().map(Recipe::json),
        outcome.causes(),
        outcome.remarks(),
        FindingJson.write(outcome.findings()),
        attempt.backend(),
        attempt.tries(),
        attempt.time().toMillis() / 1000.0,
        publication.publisher(),
        attempt.rebuilt(),
        attempt.image(),
        publication.uploaded(),
        wheel.votes(),
        wheel.listedAt(),
        wheel.screening().map(Contents::of),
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
    List<Finding> findings = FindingJson.read(List.of(members));
    Optional<Screening> screening = contents.map(Contents::outcome);
    WheelOutcome outcome =
        result == Result.UNKNOWN
            ? new NotRun(summary, causes, detail, findings)
            : new RebuildOutcome(
                result,
                summary,
                timesCopied,
                noted.orElseGet(this::wasNoted),
                causes,
                detail,
                findings);
    boolean onlyScreened = outcome instanceof NotRun && causes.contains(Cause.SCREENED_ONLY);
    return new VerificationResult(
        new Artifact(name, version, filename, sha256),
        onlyScreened && screening.isPresent() ? screening.get() : outcome,
        repository.<SourceOutcome>map(RepositoryJson::outcome).orElse(new NotRun("")),
        screening,
        new RebuildAttempt(
            backend,
            recipe.filter(JsonNode::isObject).map(Recipe::of),
            rebuilt,
            image,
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
        listedAt);
  }

  /// Migrates a result of rules 10 or earlier, which stored this only as the start of its summary.
  private boolean wasNoted() {
    return summary.startsWith("passes with notes; otherwise ")
        || summary.startsWith("inert files differ; ");
  }
}
