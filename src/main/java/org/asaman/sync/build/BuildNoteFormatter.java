package org.asaman.sync.build;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Formats the note about long compilations. It offers the published wheels of the longest ones.
record BuildNoteFormatter(
    SyncPlan plan, PublishedWheelFinder publishedWheels, SyncCommandLine commandLine) {
  /// To save less time than this, nobody should trust a published wheel.
  private static final Duration MAX_TIME_WITHOUT_OFFER = Duration.ofMinutes(3);

  /// Returns the note without hints.
  static Message describe(SortedMap<ProjectName, Duration> longBuilds) {
    String names =
        longBuilds.keySet().stream().map(ProjectName::toString).collect(Collectors.joining(", "));
    Message note =
        Message.of("compiling " + names + " may take " + formatTime(sum(longBuilds.values())));
    return longBuilds.size() == 1
        ? note
        : note.withDetails(
            longBuilds.entrySet().stream()
                .map(build -> build.getKey() + ": " + formatTime(build.getValue()))
                .toList());
  }

  static Duration sum(Collection<Duration> times) {
    return times.stream().reduce(Duration.ZERO, Duration::plus);
  }

  private static String formatTime(Duration time) {
    long minutes = Math.max(1, time.plusSeconds(30).toMinutes());
    return "about " + ProblemFormatter.pluralize(minutes, "minute");
  }

  /// Returns the `only-binary` entries of the longest builds that have a fitting published wheel.
  /// There are none under `--locked`, as `--only-binary` would have to change the settings.
  List<OnlyBinaryOptionValue> listOffers(Map<ProjectName, Duration> longBuilds) {
    return longBuilds.entrySet().stream()
        .filter(build ->
            build.getValue().compareTo(MAX_TIME_WITHOUT_OFFER) > 0 && !plan.request().locked())
        .map(Map.Entry::getKey)
        .sorted()
        .flatMap(this::fittingEntries)
        .toList();
  }

  /// Returns the command that takes the offered wheels, and the one that builds them later.
  ///
  /// @param unbuildable the packages for which the first command needs `--only-binary` too
  /// @param instruction the words that introduce that command, such as `run`
  List<Hint> offerHints(
      Map<ProjectName, Duration> longBuilds,
      Collection<ProjectName> unbuildable,
      String instruction) {
    List<OnlyBinaryOptionValue> offers = listOffers(longBuilds);
    if (offers.isEmpty()) {
      return List.of();
    }
    List<OnlyBinaryOptionValue> entries =
        Stream.concat(offers.stream(), unbuildable.stream().flatMap(this::fittingEntries))
            .sorted()
            .toList();
    return List.of(commandLine.onlyBinaryHint(entries, instruction), buildLaterHint(offers));
  }

  Hint buildLaterHint(List<OnlyBinaryOptionValue> offers) {
    String names =
        offers.stream()
            .map(entry -> entry.name().value())
            .distinct()
            .collect(Collectors.joining(","));
    return plan.request()
        .syncHint("to build from source later, run", "--no-binary", List.of(names));
  }

  /// Returns the package's plain `only-binary` entry, or else one for each Python that has a wheel.
  private Stream<OnlyBinaryOptionValue> fittingEntries(ProjectName name) {
    OnlyBinaryOptionValue everywhere = OnlyBinaryOptionValue.of(name);
    return publishedWheels.fits(everywhere)
        ? Stream.of(everywhere)
        : plan.wheels(PlannedWheel.Action.BUILD).stream()
            .filter(planned -> planned.line().project().equals(Optional.of(name)))
            .map(planned ->
                new OnlyBinaryOptionValue(name, Optional.of(planned.target().key().python())))
            .distinct()
            .filter(entry ->
                publishedWheels.fits(entry) && publishedWheels.widened(entry).equals(entry));
  }
}
