package org.asaman.sync.build;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Formats the note about long compilations, for which the user may prefer published wheels.
record BuildNoteFormatter(
    SyncPlan plan,
    PublishedWheelFinder publishedWheels,
    DiskCacheStore store,
    SyncCommandLine commandLine) {

  /// Returns the note, with a command that uses published wheels instead.
  ///
  /// @param suggested the packages for which that command passes `--only-binary`
  /// @param instruction the words that introduce the command, such as `run`
  Message note(
      List<ProjectName> longBuilds, Collection<ProjectName> suggested, String instruction) {
    return Message.of(
            "compiling "
                + longBuilds.stream().map(ProjectName::toString).collect(Collectors.joining(", "))
                + " may take "
                + BuildEffortEstimator.expectedTime(longBuilds, store))
        .withHints(command(suggested, instruction).stream().toList());
  }

  /// Returns the command that takes the published wheel of each package that has a fitting one.
  /// There is none under `--locked`, as `--only-binary` would have to change the settings.
  private Optional<Hint> command(Collection<ProjectName> names, String instruction) {
    List<OnlyBinaryOptionValue> entries =
        names.stream().distinct().sorted().flatMap(this::fittingEntries).toList();
    if (entries.isEmpty() || plan.request().locked()) {
      return Optional.empty();
    }
    return Optional.of(commandLine.onlyBinaryHint(entries, instruction));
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
