package org.asaman.engine.build;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.event.Event;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.index.Lazy;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.Tag;

/// Brings wheels that were made into the output folder, each with its record.
final class PackageBuild implements WheelHandler<Outcome> {
  private final RunParts parts;
  private final EarlierWheels earlier;
  private final boolean locked;

  private final OutputFolder output;
  private final ReducedWheels reduced;
  private final Supplier<Set<Tag>> tags;

  PackageBuild(RunParts parts, EarlierWheels earlier, List<Job> jobs) {
    this.parts = parts;
    this.locked = jobs.stream().allMatch(job -> job.locked().isPresent());
    this.earlier = earlier;
    this.reduced = new ReducedWheels(parts);
    this.output = new OutputFolder(parts.settings.output(), parts.settings.layout(), parts.store);
    this.tags = new Lazy<>(() -> Set.copyOf(parts.interpreter.tags()));
  }

  @Override
  public Outcome failed(Outcome.Failed why) {
    return why;
  }

  @Override
  public Optional<Outcome> known(SourcePackage source) {
    return earlier
        .find(source, tags)
        .map(wheel -> {
          parts.listener.on(
              new Event.Finished(source.subject(), Event.Outcome.CACHED, wheel.file().toString()));
          return new Outcome.Wheel(
              wheel.name(),
              wheel.version(),
              wheel.file(),
              wheel.digest(),
              wheel.record(),
              true,
              Duration.ZERO,
              wheel.lacks());
        });
  }

  @Override
  public void expect(SourcePackage source) {
    var _ = reduced.published(source);
  }

  @Override
  public Outcome wheel(BuiltWheel made) {
    SourcePackage source = made.source();
    warn(made);
    Optional<List<String>> lacks = reduced.check(made);
    Digest record = parts.store.put(parts.record(made, parts.toolchains).toBytes());
    output.replacing(made.fileName(), made.digest()).ifPresent(parts.listener::on);
    Path file = output.place(made.fileName(), made.digest(), record);
    if (parts.settings.layout() != OutputLayout.WHEELS) {
      placeSdist(source.sdist());
    }
    Event.Outcome how = made.cached() ? Event.Outcome.CACHED : Event.Outcome.BUILT;
    parts.listener.on(new Event.Finished(source.subject(), how, file.toString()));
    Outcome.Wheel wheel =
        new Outcome.Wheel(
            made.name(),
            made.version(),
            file,
            made.digest(),
            record,
            made.cached(),
            Duration.ofNanos(System.nanoTime() - made.began()),
            lacks);
    earlier.add(source, wheel);
    return wheel;
  }

  private void placeSdist(SourcePackage.SdistFile sdist) {
    if (parts.settings.layout() == OutputLayout.RELEASE
        && output.hasOther(sdist.fileName(), sdist.digest())) {
      parts.listener.on(
          new Event.Note(
              sdist.fileName()
                  + " had different content and is replaced; build all wheels of a release in one run, with --python for each Python"));
    }
    Path _ = output.place(sdist.fileName(), sdist.digest());
  }

  private void warn(BuiltWheel made) {
    List<String> warnings = new ArrayList<>();
    made.attempt()
        .requirements()
        .asOf()
        .filter(asOf -> !locked && asOf.reason() == AsOf.Reason.TODAY)
        .filter(_ -> made.source().kind() == SourcePackage.Kind.ARCHIVE)
        .ifPresent(asOf ->
            warnings.add(
                (made.source().sdist().uploadTime().isEmpty()
                        ? "its upload date is not known"
                        : "your settings fit no earlier date")
                    + ", so it uses the build tools of "
                    + asOf.instant().toString().substring(0, 10)
                    + (made.source().sdist().url().isPresent()
                        ? "; asaman lock pins them"
                        : "; choose a date with --exclude-newer")));
    if (!locked) {
      warnings.addAll(parts.dateWarnings(made.attempt().requirements()));
    }
    if (made.source().config().network()) {
      warnings.add(
          "was built with network access (allow-network): nobody checked what it downloaded");
    }
    warnings.addAll(made.remarks());
    warnings.forEach(
        warning -> parts.listener.on(new Event.Warning(made.subject() + ": " + warning)));
  }
}
