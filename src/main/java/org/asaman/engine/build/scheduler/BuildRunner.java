package org.asaman.engine.build.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.SourceToolBuilder;
import org.asaman.engine.build.wheel.SourceToolBuilder.OnMissingWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.WheelRepairSettings;

/// One run: builds so many packages at once, each after those that it needs. No failure stops
/// another package that does not need the one that failed.
public final class BuildRunner<T> implements PackagePipeline.Steps {

  private final BuildChain chain;
  private final Map<Integer, Ended<T>> ended = new ConcurrentHashMap<>();

  private final BuildToolPrefetcher preparation;
  private final BuildSettings settings;
  private final WheelBuilder builder;
  private final WheelHandler<T> handler;
  private final ProgressListener listener;

  public BuildRunner(
      BuildToolPrefetcher preparation,
      BuildSettings settings,
      WheelBuilder builder,
      WheelHandler<T> handler,
      ProgressListener listener,
      List<PackagePlan> packages) {
    this.preparation = preparation;
    this.settings = settings;
    this.builder = builder;
    this.handler = handler;
    this.listener = listener;
    this.chain = settings.buildsToolsFromSource() ? BuildChain.of(packages) : BuildChain.without(packages);
  }

  /// How one task of the run ended; what is only built for others has no outcome but a failure.
  private sealed interface Ended<T> {
    record Built<T>(BuiltWheel wheel, Optional<T> outcome) implements Ended<T> {}

    record Known<T>(T outcome) implements Ended<T> {}

    record Failed<T>(PackageOutcome.Failed why) implements Ended<T> {}
  }

  /// Builds all that is wanted and hands it on; what that gave is in the order of the plans, and
  /// after them come the build requirements that failed.
  public List<T> run(int atOnce) throws InterruptedException {
    int tasks = chain.plans().size();
    new PackagePipeline(
            builder.sourcePreparer(),
            chain.plans(),
            chain.before(),
            this,
            builder.executesRemotely(),
            listener)
        .run(atOnce);

    List<Ended<T>> all = IntStream.range(0, tasks).mapToObj(this::end).toList();
    if (settings.buildsToolsFromSource()) {
      report(all);
    }
    return all.stream()
        .flatMap(end ->
            switch (end) {
              case Ended.Built<T> built -> built.outcome().stream();
              case Ended.Known<T> known -> Stream.of(known.outcome());
              case Ended.Failed<T> failed -> Stream.of(handler.failed(failed.why()));
            })
        .toList();
  }

  private Ended<T> end(int task) {
    return Objects.requireNonNull(ended.get(task), "the task did not run");
  }

  /// Takes the wheel of an earlier interpreter, or else begins to get the package's tools.
  @Override
  public boolean prepare(int task, SourcePackage source) {
    PackagePlan plan = chain.plans().get(task);
    Optional<T> known =
        task < chain.asked() && !chain.isNeeded(task) ? handler.known(source) : Optional.empty();
    if (known.isPresent()) {
      ended.put(task, new Ended.Known<>(known.get()));
      return false;
    }
    if (!chain.isForBuild(task)) {
      preparation.begin(() -> handler.expect(source));
    }
    if (chain.graph(plan).isEmpty()) {
      preparation.begin(plan, source);
    }
    return true;
  }

  /// Says what a chain came to: the table at the end has only what was asked for.
  private void report(List<Ended<T>> all) {
    Set<String> binaries = new LinkedHashSet<>();
    for (Ended<T> end : all) {
      if (end instanceof Ended.Built<T> built) {
        built.wheel().attempt().toolWheels().stream()
            .filter(wheel -> wheel.origin() != BuildToolWheel.Origin.SOURCE)
            .map(wheel -> wheel.name() + " " + wheel.version() + " (" + wheel.origin() + ")")
            .forEach(binaries::add);
      }
    }
    listener.note(
        "build tools built from source: "
            + all.stream().skip(chain.asked()).filter(Ended.Built.class::isInstance).count()
            + "; taken as wheels: "
            + (binaries.isEmpty() ? "none" : String.join(", ", binaries)));
  }

  @Override
  public void work(int task, SourcePackage source, Supplier<Optional<Instant>> newest)
      throws InterruptedException {
    PackagePlan plan = chain.plans().get(task);
    boolean forBuild = chain.isForBuild(task);
    requireBuiltBefore(task, source);
    // What nobody asked for is only built to build others, and stays as it is.
    BuiltWheel wheel =
        builder.buildExclusively(
            source,
            builder.toolSelector().select(plan, source, newest, wheels(plan, source), OnMissingWheel.BUILD),
            forBuild ? WheelRepairSettings.NONE : settings.repair());
    if (forBuild) {
      ProgressEvent.Outcome how = wheel.cached() ? ProgressEvent.Outcome.CACHED : ProgressEvent.Outcome.BUILT;
      listener.onEvent(new ProgressEvent.Finished(source.subject(), how, "for other builds"));
    }
    ended.put(
        task,
        new Ended.Built<>(wheel, forBuild ? Optional.empty() : Optional.of(handler.wheel(wheel))));
  }

  @Override
  public boolean locates(int task) {
    return chain.isForBuild(task);
  }

  @Override
  public void failed(int task, PackageOutcome.Failed why) {
    ended.put(task, new Ended.Failed<>(why));
  }

  private void requireBuiltBefore(int task, SourcePackage source) {
    List<String> failed = new ArrayList<>();
    for (int earlier : chain.before().get(task)) {
      if (end(earlier) instanceof Ended.Failed<T>(PackageOutcome.Failed why)) {
        failed.add(why.subject());
      }
    }
    if (!failed.isEmpty()) {
      throw BuildLogs.errorWithoutLog(
          source, "was not built, because it needs " + String.join(", ", failed), "fix that first");
    }
  }

  /// The wheels of a package's build requirements. In a chain from source they are those built
  /// before it, and from an index only what the lock names a seed or allows.
  private BuildToolWheelProvider wheels(PackagePlan plan, SourcePackage source) {
    BuildToolWheelProvider index = builder.toolSelector().wheelProviderFor(plan);
    return chain
        .graph(plan)
        .<BuildToolWheelProvider>map(graph ->
            (subject, pin) -> {
              BuildToolWheel.Origin origin = graph.origin(source.release(), pin.release());
              if (origin == BuildToolWheel.Origin.SOURCE
                  && end(chain.task(plan, pin.release())) instanceof Ended.Built<T> built) {
                return SourceToolBuilder.toToolWheel(built.wheel());
              }
              return index.fetch(subject, pin).withOrigin(origin);
            })
        .orElse(index);
  }
}
