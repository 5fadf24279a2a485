package org.asaman.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.formats.problem.ProblemFormatter;

/// Formats the report lines that say where the inputs for rebuilding the user's wheels came from,
/// such as the project's lock file.
final class BuildInputOriginFormatter {
  private BuildInputOriginFormatter() {}

  static List<String> formatLines(List<WheelVerificationResult> results) {
    Map<String, Integer> wheelCountsBySource = new TreeMap<>();
    Map<String, List<String>> releasesByLabel = new TreeMap<>();
    for (WheelVerificationResult wheel : results) {
      if (wheel.localRebuild().provenance().isEmpty()) {
        continue;
      }
      BuildInputOrigin origin = wheel.localRebuild().provenance().get();
      Consumer<String> countWheel = source -> wheelCountsBySource.merge(source, 1, Integer::sum);
      Consumer<String> listWheel =
          label ->
              releasesByLabel
                  .computeIfAbsent(label, _ -> new ArrayList<>())
                  .add(wheel.displayName());
      switch (origin.lockStatus()) {
        case LOCK -> countWheel.accept("from the build lock " + origin.file());
        case SOURCE_ONLY ->
            listWheel.accept(
                "source and settings from your "
                    + origin.file()
                    + ", unlocked build dependencies from the wheel's .build.json");
        case PUBLISHED -> listWheel.accept("the published wheel, not built from source");
        case HASH_ONLY -> {
          long count =
              results.stream().filter(result -> result.hasLockStatus(origin.lockStatus())).count();
          listWheel.accept(
              ProblemFormatter.pluralize(count, "published wheel")
                  + " without a source distribution, checked only by hash");
        }
        case NOT_IN_LOCK ->
            listWheel.accept(
                "not in your lock file, so compared only with its source on your index");
        case NO_LOCK ->
            countWheel.accept(
                "from .build.json (no lock file), checked against the source and index");
      }
      if (!origin.options().isEmpty()) {
        listWheel.accept(
            "only the wheel's .build.json specifies " + String.join(" ", origin.options()));
      }
    }
    List<String> lines = new ArrayList<>();
    wheelCountsBySource.forEach((inputSource, wheelCount) ->
        lines.add(
            "inputs of " + ProblemFormatter.pluralize(wheelCount, "wheel") + ": " + inputSource));
    releasesByLabel.forEach(
        (label, releases) -> lines.add(label + ": " + String.join(", ", releases)));
    return lines;
  }
}
