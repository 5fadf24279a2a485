package org.asaman.check.result.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.VerificationFinding;
import tools.jackson.databind.json.JsonMapper;

/// The JSON representation of a [GitRepositoryCheckResult].
public record GitRepositoryCheckResultJson(
    GitRepositoryCheckResult.Status result,
    String summary,
    Optional<String> url,
    @JsonProperty("claimed-by") Optional<GitRepositoryCheckResult.RepositoryUrlSource> claimedBy,
    Optional<String> commit,
    Optional<String> tag,
    Optional<String> branch,
    String folder,
    Optional<GitRepositoryCheckResult.ComparedFile> compared,
    List<GitRepositoryCheckResult.RepositoryProblem> causes,
    List<VerificationFindingJson> members,
    List<VerificationFindingJson> unchecked,
    List<String> notes,
    Optional<List<VerificationFindingJson>> inert) {
  static GitRepositoryCheckResultJson of(GitRepositoryCheckResult checkResult) {

    Optional<SourceRevision> source = checkResult.source();
    return new GitRepositoryCheckResultJson(
        checkResult.status(),
        checkResult.summary(),
        source.map(SourceRevision::repositoryUrl),
        source.map(SourceRevision::urlSource),
        source.flatMap(SourceRevision::commit),
        source.flatMap(SourceRevision::tag),
        source.flatMap(SourceRevision::branch),
        source.map(SourceRevision::subdirectory).orElse(""),
        checkResult.comparedFile(),
        checkResult.problems(),
        VerificationFindingJson.fromFindings(checkResult.mismatchFindings()),
        VerificationFindingJson.fromFindings(checkResult.uncheckedFileFindings()),
        checkResult.remarks(),
        Optional.of(VerificationFindingJson.fromFindings(checkResult.minorFindings())));
  }

  GitRepositoryCheckResult toResult() {
    List<VerificationFinding> findings =
        new ArrayList<>(VerificationFindingJson.toFindings(List.of(members, unchecked)));
    inert.orElse(List.of()).forEach(findingJson -> findings.add(findingJson.toFinding().asMinor()));
    return new GitRepositoryCheckResult(
        url.map(repositoryUrl ->
            new SourceRevision(
                repositoryUrl, claimedBy.orElseThrow(), commit, tag, branch, folder)),
        causes,
        findings,
        notes,
        compared);
  }

  /// Serializes the result to JSON without the line diffs of its findings. The diffs are not needed
  /// to decide whether a release passes.
  public static String serializeWithoutDiffs(GitRepositoryCheckResult checkResult) {
    List<VerificationFinding> findingsWithoutDiffs =
        checkResult.findings().stream()
            .map(finding -> finding.withDifferencesAndNoExcerpt(List.of()))
            .toList();
    return JsonMapper.shared()
        .writeValueAsString(of(checkResult.withFindings(findingsWithoutDiffs)));
  }

  public static GitRepositoryCheckResult deserialize(String json) {
    return JsonMapper.shared().readValue(json, GitRepositoryCheckResultJson.class).toResult();
  }
}
