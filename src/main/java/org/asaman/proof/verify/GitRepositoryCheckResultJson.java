package org.asaman.proof.verify;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.GitRepositoryCheckResult.Source;
import org.asaman.proof.model.VerificationFinding;
import tools.jackson.databind.json.JsonMapper;

/// The stored form of a [GitRepositoryCheckResult].
public record GitRepositoryCheckResultJson(
    GitRepositoryCheckResult.Status result,
    String summary,
    Optional<String> url,
    @JsonProperty("claimed-by") Optional<GitRepositoryCheckResult.ClaimedBy> claimedBy,
    Optional<String> commit,
    Optional<String> tag,
    Optional<String> branch,
    String folder,
    Optional<GitRepositoryCheckResult.Compared> compared,
    List<GitRepositoryCheckResult.Obstacle> causes,
    List<VerificationFindingJson> members,
    List<VerificationFindingJson> unchecked,
    List<String> notes,
    Optional<List<VerificationFindingJson>> inert) {
  static GitRepositoryCheckResultJson of(GitRepositoryCheckResult outcome) {

    Optional<Source> source = outcome.source();
    return new GitRepositoryCheckResultJson(
        outcome.status(),
        outcome.summary(),
        source.map(Source::repository),
        source.map(Source::claimedBy),
        source.flatMap(Source::commit),
        source.flatMap(Source::tag),
        source.flatMap(Source::branch),
        source.map(Source::folder).orElse(""),
        outcome.compared(),
        outcome.obstacles(),
        VerificationFindingJson.write(outcome.differing()),
        VerificationFindingJson.write(outcome.unchecked()),
        outcome.remarks(),
        Optional.of(VerificationFindingJson.write(outcome.notes())));
  }

  GitRepositoryCheckResult outcome() {
    List<VerificationFinding> all =
        new ArrayList<>(VerificationFindingJson.read(List.of(members, unchecked)));
    inert.orElse(List.of()).forEach(one -> all.add(one.finding().asNote()));
    return new GitRepositoryCheckResult(
        url.map(
            address -> new Source(address, claimedBy.orElseThrow(), commit, tag, branch, folder)),
        causes,
        all,
        notes,
        compared);
  }

  /// As much as the policy needs: all but the lines of the files.
  public static String brief(GitRepositoryCheckResult outcome) {
    List<VerificationFinding> bare =
        outcome.findings().stream().map(file -> file.showingOnly(List.of())).toList();
    return JsonMapper.shared().writeValueAsString(of(outcome.with(bare)));
  }

  public static GitRepositoryCheckResult read(String text) {
    return JsonMapper.shared().readValue(text, GitRepositoryCheckResultJson.class).outcome();
  }
}
