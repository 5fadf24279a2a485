package org.asaman.check.result.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.LocalSdist;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelPublisherIdentity;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.result.recipe.RebuiltWheelInfo;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.MessageCodec;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelFileOrigin;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// One wheel's verification result in the `asaman/verify/1` JSON format, which is used by reports,
/// the cache and the server's database.
///
/// Fields may be added but never renamed or removed, so that stored results stay readable.
public record WheelVerificationResultJson(
    String name,
    String version,
    String filename,
    String sha256,
    WheelMatchLevel result,
    String summary,
    @JsonProperty("times-copied") boolean timesCopied,
    Optional<Boolean> noted,
    Optional<Boolean> published,
    Optional<JsonNode> recipe,
    List<VerificationResultCause> causes,
    List<String> detail,
    List<VerificationFindingJson> members,
    String backend,
    int tries,
    double seconds,
    Optional<WheelPublisherIdentity> publisher,
    Optional<RebuiltWheelInfo> rebuilt,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> image,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> uploaded,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<TrustedBuilderResults> votes,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("listed-at")
        Optional<LineLocation> listedAt,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<QuickCheckJson> contents,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<GitRepositoryCheckResultJson> repository,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> yanked,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("earlier-sdist")
        Optional<String> earlierSdist,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("local-sdist")
        Optional<LocalSdist> localSdist) {
  private static final String EXPLANATION_FIELD = "explanation";

  private static final JsonMapper JSON_MAPPER =
      JsonMapper.builder()
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  /// The JSON representation of a [QuickVerificationResult].
  ///
  /// @param plan `exact` if the build configuration fully determines the wheel's file list, or
  ///   `open` if a build script can change the list. Absent in older results
  public record QuickCheckJson(
      VerificationResultLabel result,
      String summary,
      List<VerificationFindingJson> members,
      List<WheelFileOrigin> origins,
      Optional<String> plan,
      Optional<List<VerificationFindingJson>> notes) {
    static QuickCheckJson of(QuickVerificationResult quickCheck) {
      return new QuickCheckJson(
          quickCheck.label(),
          quickCheck.summary(),
          VerificationFindingJson.fromFindings(quickCheck.majorFindings()),
          quickCheck.memberSources(),
          Optional.of(quickCheck.hasDynamicFileList() ? "open" : "exact"),
          Optional.of(VerificationFindingJson.fromFindings(quickCheck.minorFindings())));
    }

    QuickVerificationResult toResult() {
      return new QuickVerificationResult(
          VerificationFindingJson.toFindings(List.of(members, notes.orElse(List.of()))),
          origins,
          !plan.equals(Optional.of("exact")));
    }
  }

  public static WheelVerificationResultJson of(WheelVerificationResult wheelResult) {
    DistributionFileId artifact = wheelResult.artifact();
    // The JSON format stores the findings of `--quick` under `contents`, so omit them from the
    // top-level `members`.
    WheelToSdistComparisonResult outcome =
        wheelResult.wheelComparison() instanceof QuickVerificationResult quickCheck
            ? quickCheck.withFindings(List.of())
            : wheelResult.wheelComparison();
    LocalRebuildSummary rebuildSummary = wheelResult.localRebuild();
    WheelPublicationInfo publication = wheelResult.publication();
    return new WheelVerificationResultJson(
        artifact.name(),
        artifact.version(),
        artifact.filename(),
        artifact.sha256(),
        outcome.matchLevel(),
        outcome.summary(),
        outcome.timestampsCopied(),
        Optional.of(outcome.passesWithMinorFindings()),
        Optional.of(!wheelResult.isAltered())
            .filter(_ ->
                wheelResult.isAltered()
                    || publication.status() == WheelPublicationInfo.Status.PUBLISHED),
        rebuildSummary.recipe().map(RebuildRecipe::toJson),
        outcome.causes(),
        outcome.remarks(),
        VerificationFindingJson.fromFindings(outcome.findings()),
        rebuildSummary.wheelGenerator(),
        rebuildSummary.attemptCount(),
        rebuildSummary.duration().toMillis() / 1000.0,
        publication.publisher(),
        rebuildSummary.rebuiltWheel(),
        rebuildSummary.manylinuxImage(),
        publication.uploadTime(),
        wheelResult.builderResults(),
        wheelResult.requirementLocation(),
        wheelResult.quickCheck().map(QuickCheckJson::of),
        wheelResult.repositoryCheck().map(GitRepositoryCheckResultJson::of),
        publication.yankReason(),
        publication.lastVersionWithSdist().map(Version::toString),
        publication.localSdist());
  }

  public static String serialize(WheelVerificationResult wheelResult) {
    return JSON_MAPPER.writeValueAsString(of(wheelResult));
  }

  /// Serializes the result to JSON, including the full error message, so that a cached failure can
  /// be printed with its causes and hints.
  public static String serializeForCache(WheelVerificationResult wheelResult) {
    // JSON reports and attestations keep only the one-line summary, so the full message needs an
    // extra field.
    ObjectNode json = JSON_MAPPER.valueToTree(of(wheelResult));
    wheelResult
        .wheelComparison()
        .explanation()
        .ifPresent(message -> json.put(EXPLANATION_FIELD, MessageCodec.encode(message)));
    return JSON_MAPPER.writeValueAsString(json);
  }

  public static WheelVerificationResult deserialize(String json) {
    JsonNode tree = JSON_MAPPER.readTree(json);
    return JSON_MAPPER
        .treeToValue(tree, WheelVerificationResultJson.class)
        .toResult(
            tree.optional(EXPLANATION_FIELD)
                .filter(JsonNode::isString)
                .flatMap(node -> MessageCodec.decode(node.asString())));
  }

  private WheelVerificationResult toResult(Optional<Message> explanation) {
    List<VerificationFinding> findings = VerificationFindingJson.toFindings(List.of(members));
    Optional<QuickVerificationResult> quickCheck = contents.map(QuickCheckJson::toResult);
    WheelToSdistComparisonResult outcome =
        result == WheelMatchLevel.UNKNOWN
            ? new VerificationNotRunResult(summary, causes, detail, findings, explanation)
            : new RebuildCheckResult(
                result,
                summary,
                timesCopied,
                noted.orElseGet(this::summaryMentionsHarmlessDifferences),
                causes,
                detail,
                findings,
                explanation);
    boolean isQuickCheckOnly =
        outcome instanceof VerificationNotRunResult
            && causes.contains(VerificationResultCause.SCREENED_ONLY);
    return new WheelVerificationResult(
        new DistributionFileId(name, version, filename, sha256),
        isQuickCheckOnly && quickCheck.isPresent() ? quickCheck.get() : outcome,
        repository.map(GitRepositoryCheckResultJson::toResult),
        quickCheck,
        new LocalRebuildSummary(
            backend,
            recipe.filter(JsonNode::isObject).map(RebuildRecipe::fromJson),
            rebuilt,
            image,
            tries,
            Duration.ofMillis(Math.round(seconds * 1000))),
        new WheelPublicationInfo(
            published
                .map(matchesPublishedFile ->
                    matchesPublishedFile
                        ? WheelPublicationInfo.Status.PUBLISHED
                        : WheelPublicationInfo.Status.ALTERED)
                .orElse(WheelPublicationInfo.Status.NOT_ASKED),
            publisher,
            uploaded,
            yanked,
            earlierSdist.flatMap(Version::tryParse),
            List.of(),
            localSdist),
        votes,
        listedAt,
        Optional.empty(),
        Optional.empty());
  }

  private boolean summaryMentionsHarmlessDifferences() {
    // Results stored by version 10 or earlier of the verification rules lack the `noted` field.
    return summary.startsWith("passes with notes; otherwise ")
        || summary.startsWith("inert files differ; ");
  }
}
