package org.asaman.proof.result;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;

/// Says how many updates were compared with their commits, and why the others were not.
public record UpdateSummary(Map<Release, UpdateCheckResult> results) {
  private static final int MAX_LISTED_RELEASES = 8;

  public static UpdateSummary of(List<WheelVerificationResult> wheels) {
    Map<Release, UpdateCheckResult> results = new TreeMap<>();
    for (WheelVerificationResult wheel : wheels) {
      wheel
          .update()
          .ifPresent(update -> results.put(wheel.artifact().release().orElseThrow(), update));
    }
    return new UpdateSummary(results);
  }

  /// Returns the lines of the summary, or an empty list if there are no updates.
  public List<String> formatLines() {
    if (results.isEmpty()) {
      return List.of();
    }
    Map<String, List<String>> releasesByReason = new TreeMap<>();
    results.forEach((release, result) ->
        result
            .unchecked()
            .ifPresent(problem ->
                releasesByReason
                    .computeIfAbsent(describe(problem), _ -> new ArrayList<>())
                    .add(release.displayName())));
    int uncheckedCount = releasesByReason.values().stream().mapToInt(List::size).sum();
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s: %s compared with the repository%s"
            .formatted(
                ProblemFormatter.pluralize(results.size(), "new release"),
                results.size() - uncheckedCount,
                uncheckedCount == 0 ? "" : ", " + uncheckedCount + " unchecked"));
    releasesByReason.forEach((reason, releases) ->
        lines.add(
            "  " + reason + ": " + ProblemFormatter.abbreviateList(releases, MAX_LISTED_RELEASES)));
    results.forEach((release, result) -> {
      List<String> paths =
          result.changes().notes().stream()
              .map(VerificationFinding::path)
              .map(DisplayTextSanitizer::escape)
              .toList();
      if (!paths.isEmpty()) {
        lines.add(
            "  note: %s has new generated files that Python cannot load: %s"
                .formatted(release.displayName(), ProblemFormatter.abbreviateList(paths, 1)));
      }
    });
    return lines;
  }

  private static String describe(GitRepositoryCheckResult.RepositoryProblem problem) {
    return problem.repositoryNotFound()
        ? "the repository does not exist"
        : problem.message().summary();
  }

  /// Returns a warning about the updates whose code host did not answer.
  public Optional<Message> createWarning() {
    List<Release> releases =
        results.keySet().stream()
            .filter(release -> Objects.requireNonNull(results.get(release)).isIncomplete())
            .toList();
    return results.values().stream()
        .filter(UpdateCheckResult::isIncomplete)
        .findFirst()
        .map(first ->
            Message.of(
                    "not checked against the repository: "
                        + ProblemFormatter.abbreviateList(
                            releases.stream().map(Release::displayName).toList(),
                            MAX_LISTED_RELEASES))
                .withCause(first.unchecked().orElseThrow().detail()));
  }
}
