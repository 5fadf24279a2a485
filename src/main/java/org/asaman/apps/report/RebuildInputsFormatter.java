package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.model.WheelVerificationResult;

/// Says whose inputs were used for the wheels that `asaman build` made.
final class RebuildInputsFormatter {
  private RebuildInputsFormatter() {}

  static List<String> lines(List<WheelVerificationResult> results) {
    Map<String, Integer> counted = new TreeMap<>();
    Map<String, List<String>> named = new TreeMap<>();
    for (WheelVerificationResult wheel : results) {
      Consumer<String> count = whose -> counted.merge(whose, 1, Integer::sum);
      Consumer<String> name =
          label -> named.computeIfAbsent(label, _ -> new ArrayList<>()).add(wheel.subject());
      wheel
          .attempt()
          .inputs()
          .ifPresent(used -> {
            switch (used.kind()) {
              case LOCK -> count.accept("from your lock " + used.file());
              case SOURCE_ONLY ->
                  name.accept(
                      "source and settings from your "
                          + used.file()
                          + ", versions of tools from the build record (asaman lock pins them)");
              case PUBLISHED -> name.accept("the published wheel, not built from your lock");
              case HASH_ONLY ->
                  name.accept(
                      ProblemFormatter.pluralize(
                              results.stream().filter(one -> one.hasInputs(used.kind())).count(),
                              "published wheel")
                          + " without a source distribution, checked only by hash");
              case NOT_IN_LOCK ->
                  name.accept("not in your lock, so compared only with its source on your index");
              case NO_LOCK ->
                  count.accept(
                      "from the build record, within what the source and your index allow; there is no lock here");
            }
            if (!used.options().isEmpty()) {
              name.accept("only the build record asks for " + String.join(" ", used.options()));
            }
          });
    }
    List<String> lines = new ArrayList<>();
    counted.forEach((whose, wheels) ->
        lines.add("inputs of " + ProblemFormatter.pluralize(wheels, "wheel") + ": " + whose));
    named.forEach((label, wheels) -> lines.add(label + ": " + String.join(", ", wheels)));
    return lines;
  }
}
