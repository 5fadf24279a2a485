package org.asaman.build.steps.check;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// The shared libraries that a published wheel bundles and the built wheel lacks. `diagnosis` says
/// why these libraries are missing.
record MissingLibraries(String subject, String names, Message diagnosis) {
  /// Groups the entries by their diagnosis, and returns one message per group.
  static Stream<Message> groupByCause(List<MissingLibraries> omissions) {
    return omissions.stream()
        .distinct()
        .sorted(Comparator.comparing(MissingLibraries::subject))
        .collect(
            Collectors.groupingBy(
                omission -> omission.diagnosis().summary(), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(group -> describeGroup(group));
  }

  /// Lists every package of the group, and shows the hints for the first one as an example.
  private static Message describeGroup(List<MissingLibraries> group) {
    return Message.of(
            group.size() == 1
                ? "a built wheel is missing shared libraries that the published wheel has"
                : "%d built wheels are missing shared libraries that the published wheels have"
                    .formatted(group.size()))
        .withCause(group.getFirst().diagnosis())
        .withDetails(
            group.stream().map(omission -> omission.subject() + ": " + omission.names()).toList())
        .withHints(Hint.onlyIf(group.size() > 1, "do the same for the other packages, if needed"));
  }
}
