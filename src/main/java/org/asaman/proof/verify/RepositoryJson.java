package org.asaman.proof.verify;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.RepositoryOutcome.Source;
import tools.jackson.databind.json.JsonMapper;

/// The stored form of a [RepositoryOutcome].
public record RepositoryJson(
    RepositoryOutcome.Status result,
    String summary,
    Optional<String> url,
    @JsonProperty("claimed-by") Optional<RepositoryOutcome.ClaimedBy> claimedBy,
    Optional<String> commit,
    Optional<String> tag,
    Optional<String> branch,
    String folder,
    Optional<RepositoryOutcome.Compared> compared,
    List<RepositoryOutcome.Obstacle> causes,
    List<ResultJson.Member> members,
    List<ResultJson.Member> unchecked,
    List<String> notes,
    Optional<List<ResultJson.Member>> inert) {
  static RepositoryJson of(RepositoryOutcome outcome) {
    return of(outcome, ResultJson.Member::of);
  }

  private static RepositoryJson of(
      RepositoryOutcome outcome, Function<Finding, ResultJson.Member> member) {
    Optional<Source> source = outcome.source();
    return new RepositoryJson(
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
        outcome.findings().stream().map(member).toList(),
        outcome.unchecked().stream().map(member).toList(),
        outcome.notes(),
        Optional.of(outcome.inert().stream().map(member).toList()));
  }

  RepositoryOutcome outcome() {
    return new RepositoryOutcome(
        url.map(
            address -> new Source(address, claimedBy.orElseThrow(), commit, tag, branch, folder)),
        causes,
        members.stream().map(ResultJson.Member::finding).toList(),
        unchecked.stream().map(ResultJson.Member::finding).toList(),
        inert.orElse(List.of()).stream().map(one -> one.finding().asNote()).toList(),
        notes,
        compared);
  }

  /// As much as the policy needs: all but the lines of the files.
  public static String brief(RepositoryOutcome outcome) {
    return JsonMapper.shared()
        .writeValueAsString(
            of(
                outcome,
                file ->
                    ResultJson.Member.of(
                        new Finding(
                                file.rule(),
                                file.member(),
                                file.fact(),
                                file.hosted(),
                                file.made(),
                                List.of())
                            .identified(file.identity()))));
  }

  public static RepositoryOutcome read(String text) {
    return JsonMapper.shared().readValue(text, RepositoryJson.class).outcome();
  }
}
