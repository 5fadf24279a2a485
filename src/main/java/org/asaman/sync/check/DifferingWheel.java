package org.asaman.sync.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.host.event.ProgressListener;

/// A built wheel that differs from the published wheel, with hints for the user.
///
/// @param diagnosis why the build may have left out files; empty if no important file is missing
/// @param diffHint the `asaman diff` command that shows the differing lines
record DifferingWheel(
    Release release,
    List<WheelDifference> differences,
    Optional<Message> diagnosis,
    Hint diffHint,
    Hint onlyBinaryHint) {
  /// The maximum number of names to print for each wheel and kind of difference, unless `--verbose`
  /// is given.
  private static final int MAX_LISTED_NAMES = 8;

  private static final int MAX_NAME_LENGTH = 200;

  /// Prints one warning for the wheels with significant differences, and one note for the wheels
  /// with only minor ones.
  static void report(List<DifferingWheel> wheels, ProgressListener listener) {
    List<DifferingWheel> major = wheels.stream().filter(wheel -> !wheel.isMinor()).toList();
    List<DifferingWheel> minor = wheels.stream().filter(DifferingWheel::isMinor).toList();
    if (!major.isEmpty()) {
      listener.warn(warning(major));
    }
    if (!minor.isEmpty()) {
      // Minor differences need no action, so all these wheels share one line.
      String descriptions =
          minor.stream()
              .map(wheel -> wheel.describe(MAX_LISTED_NAMES))
              .collect(Collectors.joining(" | "));
      listener.note(Message.of(summarize(minor, " slightly")).withDetail(descriptions));
    }
    for (DifferingWheel wheel : wheels) {
      if (wheel.namesByKind().values().stream()
          .anyMatch(names -> names.size() > MAX_LISTED_NAMES)) {
        listener.verbose(
            Message.of("all differences from the published wheel")
                .withDetail(wheel.describe(Integer.MAX_VALUE)));
      }
    }
  }

  /// Returns one warning that describes all these wheels. To keep it short, the general hints use
  /// the first wheel as an example, and each cause of missing files gets its hints only once.
  private static Message warning(List<DifferingWheel> wheels) {
    Message message = Message.of(summarize(wheels, ""), wheels.getFirst().diffHint);
    Set<Message> causes = new HashSet<>();
    for (DifferingWheel wheel : wheels) {
      message = message.withDetail(wheel.describe(MAX_LISTED_NAMES));
      if (wheel.diagnosis.isPresent()) {
        Message diagnosis = wheel.diagnosis.get();
        List<Hint> hints =
            new ArrayList<>(causes.add(diagnosis.withoutHints()) ? diagnosis.hints() : List.of());
        hints.remove(wheel.onlyBinaryHint);
        message =
            message
                .withDetail("  files are missing, because " + diagnosis.summary())
                .withDetails(diagnosis.output().stream().map("  | "::concat).toList())
                .withHints(hints);
      }
    }
    return message.withHints(wheels.getFirst().onlyBinaryHint);
  }

  private static String summarize(List<DifferingWheel> wheels, String degree) {
    return wheels.size() == 1
        ? "a built wheel differs" + degree + " from the published wheel"
        : wheels.size() + " built wheels differ" + degree + " from the published wheels";
  }

  private boolean isMinor() {
    return differences.stream().allMatch(WheelDifference::isMinor);
  }

  /// Returns a line such as `demo 1.0: changes demo/a.py; lacks demo/py.typed`.
  private String describe(int maxNames) {
    return namesByKind().entrySet().stream()
        .map(names ->
            names.getKey().label(names.getValue().size())
                + " "
                + ProblemFormatter.abbreviateList(names.getValue(), maxNames))
        .collect(Collectors.joining("; ", release.displayName() + ": ", ""));
  }

  /// Groups the differing names by kind of difference. The most important names come first, because
  /// a long list is cut off.
  private Map<WheelDifference.Kind, List<String>> namesByKind() {
    return differences.stream()
        .sorted(
            Comparator.comparing(WheelDifference::isMinor)
                .thenComparing(difference -> TestFiles.mayBeTestOrSample(difference.name()))
                .thenComparing(difference -> !MachineCode.isExtensionModule(difference.name())))
        .collect(
            Collectors.groupingBy(
                WheelDifference::kind,
                TreeMap::new,
                Collectors.mapping(DifferingWheel::formatName, Collectors.toList())));
  }

  /// Puts a name in backticks if it contains `,` or `;`, which separate the items in the message.
  /// An example is a requirement with a marker.
  private static String formatName(WheelDifference difference) {
    String name = DisplayTextSanitizer.truncate(difference.name(), MAX_NAME_LENGTH);
    return name.contains(",") || name.contains(";") ? "`" + name + "`" : name;
  }
}
