package org.asaman.engine.run;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.builder.BuildTools;
import org.asaman.engine.builder.BuiltWheel;
import org.asaman.engine.builder.PackageSources;
import org.asaman.engine.builder.SourceTools;
import org.asaman.engine.builder.WheelBuilder;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.environment.ToolWheels;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.frontend.RequirementSource;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.request.Settings;
import org.asaman.engine.system.BuildHost;
import org.asaman.engine.system.Repair;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;

/// One run: fetches and reads every sdist, then builds, so many at once and each after those that
/// it needs; no failure stops another package that does not need the one that failed.
public final class BuildRun<T> {
  private static final long LARGE = 256 << 10;

  private final Chain chain;
  private final Map<Integer, Ended<T>> ended = new ConcurrentHashMap<>();

  private final BuildHost host;
  private final Settings settings;
  private final PackageSources sources;
  private final BuildTools tools;
  private final WheelBuilder builder;
  private final WheelHandler<T> handler;
  private final Listener listener;

  public BuildRun(
      BuildHost host,
      Settings settings,
      PackageSources sources,
      BuildTools tools,
      WheelBuilder builder,
      WheelHandler<T> handler,
      Listener listener,
      List<PackagePlan> packages) {
    this.host = host;
    this.settings = settings;
    this.sources = sources;
    this.tools = tools;
    this.builder = builder;
    this.handler = handler;
    this.listener = listener;
    this.chain = settings.fromSource() ? Chain.of(packages) : Chain.without(packages);
  }

  /// How one task of the run ended; what is only built for others has no outcome but a failure.
  private sealed interface Ended<T> {
    record Built<T>(BuiltWheel wheel, Optional<T> outcome) implements Ended<T> {}

    record Known<T>(T outcome) implements Ended<T> {}

    record Failed<T>(Outcome.Failed why) implements Ended<T> {}
  }

  /// Builds all that is wanted and hands it on; what that gave is in the order of the plans, and
  /// after them come the build requirements that failed.
  public List<T> run(int atOnce, Preparation preparation) throws InterruptedException {
    int tasks = chain.plans().size();
    listener.on(new Event.Planned(tasks));
    try (preparation) {
      List<Optional<SourcePackage>> fetched =
          Parallel.fetch(
              IntStream.range(0, tasks).boxed().toList(),
              task -> {
                Optional<SourcePackage> source = fetch(task);
                source.ifPresent(found -> prepare(task, found, preparation));
                return source;
              });
      Optional<Instant> newest =
          fetched.stream()
              .flatMap(Optional::stream)
              .flatMap(source -> source.sdist().uploadTime().stream())
              .max(Comparator.naturalOrder());
      new Schedule(
              chain.before(),
              task -> fetched.get(task).filter(_ -> atOnce > 1).map(BuildRun::effort).orElse(0L))
          .run(
              atOnce,
              task -> {
                if (!ended.containsKey(task)) {
                  ended.put(task, build(task, fetched.get(task).orElseThrow(), newest));
                }
              });
    }
    List<Ended<T>> all = IntStream.range(0, tasks).mapToObj(this::end).toList();
    if (settings.fromSource()) {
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
  private void prepare(int task, SourcePackage source, Preparation preparation) {
    PackagePlan plan = chain.plans().get(task);
    Optional<T> known =
        task < chain.asked() && !chain.isNeeded(task) ? handler.known(source) : Optional.empty();
    if (known.isPresent()) {
      ended.put(task, new Ended.Known<>(known.get()));
      return;
    }
    if (!chain.isForBuild(task)) {
      preparation.begin(() -> handler.expect(source));
    }
    if (chain.graph(plan).isEmpty()) {
      preparation.begin(
          source, () -> tools.of(plan, source, Optional.empty(), tools.wheels(plan), false));
    }
  }

  /// Large sdists and the slowest backend start first, so that no processor waits for them at the
  /// end.
  private static long effort(SourcePackage source) {
    boolean slow = source.buildSystem().backend().startsWith("setuptools.");
    return source.sdist().digest().size() / LARGE + (slow ? 1 : 0);
  }

  /// Says what a chain came to: the table at the end has only what was asked for.
  private void report(List<Ended<T>> all) {
    Set<String> binaries = new LinkedHashSet<>();
    for (Ended<T> end : all) {
      if (end instanceof Ended.Built<T> built) {
        built.wheel().attempt().wheels().stream()
            .filter(wheel -> wheel.origin() != ToolWheel.Origin.SOURCE)
            .map(wheel -> wheel.name() + " " + wheel.version() + " (" + wheel.origin() + ")")
            .forEach(binaries::add);
      }
    }
    listener.on(
        new Event.Note(
            "build tools built from source: "
                + all.stream().skip(chain.asked()).filter(Ended.Built.class::isInstance).count()
                + "; taken as wheels: "
                + (binaries.isEmpty() ? "none" : String.join(", ", binaries))));
  }

  private Optional<SourcePackage> fetch(int task) throws InterruptedException {
    long began = System.nanoTime();
    PackagePlan plan = chain.plans().get(task);
    SdistRequest wanted = plan.wanted();
    listener.on(new Event.Phase(wanted.subject(), "fetch"));
    try {
      SourcePackage source = sources.fetch(plan);
      listener.on(new Event.Waiting(wanted.subject()));
      return Optional.of(source);
    } catch (SetupException e) {
      throw e;
    } catch (RuntimeException | OutOfMemoryError e) {
      Problem problem = wanted.located(problem(wanted.subject(), e));
      ended.put(task, failed(wanted.subject(), problem, began));
      return Optional.empty();
    }
  }

  private Ended<T> build(int task, SourcePackage source, Optional<Instant> newest)
      throws InterruptedException {
    long began = System.nanoTime();
    PackagePlan plan = chain.plans().get(task);
    boolean forBuild = chain.isForBuild(task);
    Optional<Problem> needed = failedBefore(task, source);
    if (needed.isPresent()) {
      return failed(source.subject(), needed.get(), began);
    }
    try {
      // What nobody asked for is only built to build others, and stays as it is.
      Repair repair = forBuild ? Repair.NONE : settings.repair();
      RequirementSource requirements = tools.of(plan, source, newest, wheels(plan, source), true);
      BuiltWheel wheel =
          host.alone(source.tree(), () -> builder.build(source, requirements, repair));
      if (!forBuild) {
        return new Ended.Built<>(wheel, Optional.of(handler.wheel(wheel)));
      }
      Event.Outcome how = wheel.cached() ? Event.Outcome.CACHED : Event.Outcome.BUILT;
      listener.on(new Event.Finished(source.subject(), how, "for other builds"));
      return new Ended.Built<>(wheel, Optional.empty());
    } catch (SetupException e) {
      throw e;
    } catch (RuntimeException | OutOfMemoryError e) {
      Problem problem = problem(source.subject(), e);
      boolean located = forBuild && !(problem instanceof Problem.Bug);
      return failed(source.subject(), located ? plan.wanted().located(problem) : problem, began);
    }
  }

  /// What is said of a package one of whose build requirements could not be built.
  private Optional<Problem> failedBefore(int task, SourcePackage source) {
    List<String> failed = new ArrayList<>();
    for (int earlier : chain.before().get(task)) {
      if (end(earlier) instanceof Ended.Failed<T>(Outcome.Failed why)) {
        failed.add(why.subject());
      }
    }
    return failed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Problem.BuildFailed(
                source.subject(),
                "was not built, because it needs " + String.join(", ", failed),
                List.of(),
                "",
                "fix that first"));
  }

  /// The wheels of a package's build requirements. In a chain from source they are those built
  /// before it, and from an index only what the lock names a seed or allows.
  private ToolWheels wheels(PackagePlan plan, SourcePackage source) {
    ToolWheels index = tools.wheels(plan);
    return chain
        .graph(plan)
        .<ToolWheels>map(graph ->
            (subject, pin) -> {
              ToolWheel.Origin origin = graph.origin(source.release(), pin.release());
              if (origin == ToolWheel.Origin.SOURCE
                  && end(chain.task(plan, pin.release())) instanceof Ended.Built<T> built) {
                return SourceTools.asTool(built.wheel());
              }
              return index.of(subject, pin).from(origin);
            })
        .orElse(index);
  }

  /// What ended one package; an interruption ends all.
  private static Problem problem(String subject, Throwable failure) {
    return switch (failure) {
      case AsamanException known -> known.problem();
      case CancellationException interrupted -> throw interrupted;
      case OutOfMemoryError _ -> Problem.tooLarge(subject);
      case UncheckedIOException io -> AsamanException.badFile(io).problem();
      case RuntimeException bug -> new Problem.Bug(subject, bug);
      default -> throw new IllegalStateException(failure);
    };
  }

  private Ended<T> failed(String subject, Problem problem, long began) {
    listener.on(new Event.Finished(subject, Event.Outcome.FAILED, ""));
    return new Ended.Failed<>(
        new Outcome.Failed(subject, problem, Duration.ofNanos(System.nanoTime() - began)));
  }
}
