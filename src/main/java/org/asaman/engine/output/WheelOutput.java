package org.asaman.engine.output;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.builder.BuiltWheel;
import org.asaman.engine.builder.PublishedWheels;
import org.asaman.engine.builder.WheelBuilder;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.plan.PublishedPlan;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.request.OutputLayout;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.run.WheelHandler;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.Tag;
import org.asaman.formats.wheel.WheelName;

/// Brings wheels that were made into the output folder, each with its record.
///
/// @param locked whether a lock pins the tools of all packages
/// @param tags those that the run's Python supports
public record WheelOutput(
    Store store,
    OutputFolder output,
    OutputLayout layout,
    WheelBuilder builder,
    ReducedWheels reduced,
    PublishedWheels published,
    PackageIndex index,
    EarlierWheels earlier,
    Supplier<Set<Tag>> tags,
    boolean locked,
    Listener listener)
    implements WheelHandler<Outcome> {

  /// Brings each wheel into the output folder, and then hands it to `next`.
  public <T> WheelHandler<T> before(WheelHandler<T> next) {
    return new WheelHandler<>() {
      @Override
      public T wheel(BuiltWheel wheel) throws InterruptedException {
        Outcome _ = WheelOutput.this.wheel(wheel);
        return next.wheel(wheel);
      }

      @Override
      public T failed(Outcome.Failed why) {
        return next.failed(why);
      }
    };
  }

  /// Brings published wheels into the output folder.
  public List<Outcome> place(List<PublishedPlan> wanted) throws InterruptedException {
    return Parallel.fetch(
        wanted,
        one -> {
          long began = System.nanoTime();
          try {
            DistributionFile wheel = published.fetch(one);
            Digest content = wheel.content().orElseThrow();
            output.replacing(wheel.filename(), content).ifPresent(listener::on);
            return new Outcome.Published(
                WheelName.parse(wheel.filename()).release(),
                output.placeWithoutRecord(wheel.filename(), content),
                content,
                Duration.ofNanos(System.nanoTime() - began));
          } catch (AsamanException e) {
            return new Outcome.Failed(
                one.subject(), e.problem(), Duration.ofNanos(System.nanoTime() - began));
          }
        });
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
          listener.on(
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
    Digest record = store.put(builder.record(made).toBytes());
    output.replacing(made.fileName(), made.digest()).ifPresent(listener::on);
    Path file = output.place(made.fileName(), made.digest(), record);
    if (layout != OutputLayout.WHEELS) {
      placeSdist(source.sdist());
    }
    Event.Outcome how = made.cached() ? Event.Outcome.CACHED : Event.Outcome.BUILT;
    listener.on(new Event.Finished(source.subject(), how, file.toString()));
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
    if (layout == OutputLayout.RELEASE && output.hasOther(sdist.fileName(), sdist.digest())) {
      listener.on(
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
      warnings.addAll(made.attempt().requirements().dateWarnings(index));
    }
    if (made.source().config().network()) {
      warnings.add(
          "was built with network access (allow-network): nobody checked what it downloaded");
    }
    warnings.addAll(made.remarks());
    warnings.forEach(warning -> listener.on(new Event.Warning(made.subject() + ": " + warning)));
  }
}
