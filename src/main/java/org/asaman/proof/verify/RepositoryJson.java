package org.asaman.proof.verify;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
    List<FindingJson> members,
    List<FindingJson> unchecked,
    List<String> notes,
    Optional<List<FindingJson>> inert) {
  static RepositoryJson of(RepositoryOutcome outcome) {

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
        FindingJson.write(outcome.differing()),
        FindingJson.write(outcome.unchecked()),
        outcome.remarks(),
        Optional.of(FindingJson.write(outcome.notes())));
  }

  RepositoryOutcome outcome() {
    List<Finding> all = new ArrayList<>(FindingJson.read(List.of(members, unchecked)));
    inert.orElse(List.of()).forEach(one -> all.add(one.finding().asNote()));
    return new RepositoryOutcome(
        url.map(
            address -> new Source(address, claimedBy.orElseThrow(), commit, tag, branch, folder)),
        causes,
        all,
        notes,
        compared);
  }

  /// As much as the policy needs: all but the lines of the files.
  public static String brief(RepositoryOutcome outcome) {
    List<Finding> bare =
        outcome.findings().stream().map(file -> file.showingOnly(List.of())).toList();
    return JsonMapper.shared().writeValueAsString(of(outcome.with(bare)));
  }

  public static RepositoryOutcome read(String text) {
    return JsonMapper.shared().readValue(text, RepositoryJson.class).outcome();
  }
}
