package org.asaman.engine.build.check;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Items that a built wheel lacks but the published wheel has. They are all of one kind, such as
/// files or entry points, and are missing for the same reason.
record WheelOmission(String subject, String names, Message diagnosis) {
  /// Returns one message for each reason.
  ///
  /// @param noun what is missing, such as `files`
  static Stream<Message> groupByCause(List<WheelOmission> omissions, String noun) {
    return omissions.stream()
        .distinct()
        .sorted(Comparator.comparing(WheelOmission::subject))
        .collect(
            Collectors.groupingBy(
                omission -> omission.diagnosis().summary(), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(group -> describeGroup(group, noun));
  }

  /// Lists every package of the group, and shows the hints for the first one as an example.
  private static Message describeGroup(List<WheelOmission> group, String noun) {
    return Message.of(
            group.size() == 1
                ? "a built wheel is missing " + noun + " that the published wheel has"
                : "%d built wheels are missing %s that the published wheels have"
                    .formatted(group.size(), noun))
        .withCause(group.getFirst().diagnosis())
        .withDetails(
            group.stream().map(omission -> omission.subject() + ": " + omission.names()).toList())
        .withHints(Hint.onlyIf(group.size() > 1, "do the same for the other packages, if needed"));
  }
}
