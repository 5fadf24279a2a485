package org.asaman.evidence;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.WheelMatchLevel;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Creates a SLSA Verification Summary Attestation (VSA) for a published wheel that passed
/// verification. The attestation states that the wheel matches its sdist.
final class SlsaVerificationSummary {
  static final String FILE_NAME_LABEL = "summary";
  static final String PREDICATE_TYPE = "https://slsa.dev/verification_summary/v1";

  /// The SLSA `verifiedLevels` value for an artifact that at least two independent builders
  /// reproduced.
  private static final String REPRODUCED_LEVEL = "SLSA_BUILD_REPRODUCED";

  private SlsaVerificationSummary() {}

  static InTotoStatement createStatement(
      WheelName wheel,
      String sha256,
      Optional<WheelMatchLevel> result,
      Optional<TrustedBuilderResults.AttestationStoreFile> localAttestation,
      Optional<TrustedBuilderResults> otherBuilderResults,
      Optional<GitRepositoryCheckResult> repositoryCheck,
      AttestationAuthor author) {
    List<TrustedBuilderResults.AttestationStoreFile> statements =
        new ArrayList<>(localAttestation.stream().toList());
    otherBuilderResults.stream()
        .flatMap(builderResults -> builderResults.confirmingResults().stream())
        .flatMap(builderResult -> builderResult.statement().stream())
        .forEach(statements::add);
    ObjectNode predicate = JsonMapper.shared().createObjectNode();
    author.writeIdentity(predicate.putObject("verifier"));
    predicate.put("timeVerified", author.time().toString());
    predicate.put(
        "resourceUri",
        SbomComponent.purl("pypi", wheel.name().value(), wheel.version().toString()));
    predicate.putObject("policy").put("uri", "urn:asaman:policy:matches-source:1");
    ArrayNode inputAttestations = predicate.putArray("inputAttestations");
    for (TrustedBuilderResults.AttestationStoreFile statement : statements) {
      inputAttestations
          .addObject()
          .put("uri", statement.path())
          .putObject("digest")
          .put("sha256", statement.sha256());
    }
    predicate.put("verificationResult", "PASSED");
    ArrayNode levels = predicate.putArray("verifiedLevels");
    result.ifPresent(level -> levels.add("ASAMAN_" + level.name()));
    if (statements.size() > 1) {
      levels.add(REPRODUCED_LEVEL);
    }
    repositoryCheck.ifPresent(checkResult -> {
      levels.add("ASAMAN_REPOSITORY_" + checkResult.status().name());
      GitComparisonResultSerializer.toProperties(checkResult)
          .forEach(predicate.putObject("urn:asaman:repository:1")::put);
    });
    predicate.put("slsaVersion", "1.2");
    return new InTotoStatement(wheel.fileName(), sha256, PREDICATE_TYPE, predicate);
  }
}
