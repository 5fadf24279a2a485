package org.asaman.sync.build;

import java.util.ArrayList;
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

/// Words the notes about the packages for which the user may prefer a published wheel: those
/// without an sdist, and those that take long to compile.
record BuildNoteFormatter(
    SyncPlan plan,
    PublishedWheelFinder publishedWheels,
    DiskCacheStore store,
    SyncCommandLine commandLine) {

  /// Returns a note for each kind of package that occurs. The last note gets `command`.
  ///
  /// @param sdistHints further hints for the packages without an sdist
  List<Message> notes(
      List<PlannedWheel> withoutSdist,
      List<Hint> sdistHints,
      List<ProjectName> longBuilds,
      Optional<Hint> command) {
    List<Message> notes = new ArrayList<>();
    if (!withoutSdist.isEmpty()) {
      notes.add(missingSdistNote(withoutSdist).withHints(sdistHints));
    }
    if (!longBuilds.isEmpty()) {
      notes.add(
          Message.of(
              "compiling "
                  + join(longBuilds)
                  + " may take "
                  + BuildEffortEstimator.expectedTime(longBuilds, store)));
    }
    if (!notes.isEmpty()) {
      command.ifPresent(hint -> notes.add(notes.removeLast().withHints(hint)));
    }
    return notes;
  }

  private Message missingSdistNote(List<PlannedWheel> wheels) {
    List<String> subjects = wheels.stream().map(PlannedWheel::subject).distinct().sorted().toList();
    return Message.of(
            join(subjects) + (subjects.size() == 1 ? " has" : " have") + " no source distribution")
        .withDetails(
            names(wheels).stream()
                .filter(name -> publishedWheels.lacksWheel(OnlyBinaryOptionValue.of(name)))
                .map(name -> name + " has no compatible published wheel either")
                .toList());
  }

  /// Returns the command that takes the published wheel of each package that has a fitting one.
  /// There is none under `--locked`, as `--only-binary` would have to change the settings.
  ///
  /// @param instruction what to do with the command, such as `run`
  Optional<Hint> command(Collection<ProjectName> names, String instruction) {
    List<OnlyBinaryOptionValue> entries =
        names.stream().distinct().sorted().flatMap(this::fittingEntries).toList();
    if (entries.isEmpty() || plan.request().locked()) {
      return Optional.empty();
    }
    return Optional.of(
        Hint.command(
            "to use the published wheel"
                + (entries.size() == 1 ? "" : "s")
                + " instead, "
                + instruction,
            commandLine.without("--dry-run").withOnlyBinary(entries).arguments()));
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

  static List<ProjectName> names(List<PlannedWheel> wheels) {
    return wheels.stream()
        .flatMap(planned -> planned.line().project().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private static String join(List<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
