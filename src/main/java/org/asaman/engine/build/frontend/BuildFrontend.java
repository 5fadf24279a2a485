package org.asaman.engine.build.frontend;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.crates.VendoredCrates;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory.PreparedEnvironment;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;

/// The build frontend of PEP 517: it installs a package's build requirements and calls its backend,
/// again as long as that asks for more.
public record BuildFrontend(
    CacheStore store,
    Map<String, String> markers,
    BuildEnvironmentFactory environments,
    BuildToolPinCheck pinnedTools,
    CrateProvider crates,
    BuildActionFactory actions,
    ActionRunner runner,
    BuildLogs logs,
    ProgressListener listener) {
  private static final int MOST = 4;

  private static final ProjectName SETUPTOOLS = ProjectName.of("setuptools");
  private static final ProjectName WHEEL = ProjectName.of("wheel");

  /// The first setuptools that makes wheels by itself.
  private static final Version OWN_WHEELS = Version.parse("70.1");

  /// What is to be evaluated.
  private record Order(
      SourcePackage source, BuildRequirementProvider from, BuildActionFactory.Goal goal, BuildVariant variant) {
    boolean onlyAsk() {
      return goal == BuildActionFactory.Goal.QUERY_REQUIREMENTS;
    }
  }

  /// What the last attempt gave, with all that led to it.
  ///
  /// @param pure the action without the toolchain: the key of a wheel that no toolchain touched
  /// @param environment what it was built in; empty for the interpreter's own packages
  /// @param known the requirements that the environment was known to meet, and the names of what is
  ///   in it; empty for any
  /// @param dynamic what the backend asked for beside what was known, as it worded it
  /// @param earlier what came before, where the backend asked for more
  public record Attempt(
      Action pure,
      Action withToolchain,
      ActionResult result,
      boolean cached,
      ResolvedBuildRequirements requirements,
      Optional<PreparedEnvironment> environment,
      Optional<VendoredCrates> crates,
      Optional<List<String>> known,
      List<String> dynamic,
      List<Attempt> earlier) {

    public List<BuildToolWheel> wheels() {
      return environment.map(PreparedEnvironment::wheels).orElse(List.of());
    }
  }

  /// Evaluates the action that builds the wheel, as a variant of an ordinary build.
  public Attempt build(SourcePackage source, BuildRequirementProvider from, BuildVariant variant)
      throws InterruptedException {
    return run(new Order(source, from, BuildActionFactory.Goal.BUILD, variant));
  }

  /// Asks the backend for its requirements until the environment has them all, and builds nothing.
  public Attempt ask(SourcePackage source, BuildRequirementProvider from) throws InterruptedException {
    Attempt attempt =
        run(new Order(source, from, BuildActionFactory.Goal.QUERY_REQUIREMENTS, BuildVariant.NONE));
    return switch (BackendResponse.answer(attempt.result(), store)) {
      case BackendResponse.Requires _ -> attempt;
      case BackendResponse.Failed(String what) -> throw logs.failed(source, attempt.result(), what);
      case BackendResponse.Built _ ->
          throw logs.failed(
              source,
              attempt.result(),
              "its build backend built where it was only asked what it requires");
    };
  }

  private Attempt run(Order order) throws InterruptedException {
    if (order.from() instanceof BuildRequirementProvider.Resolved) {
      listener.onEvent(new ProgressEvent.Phase(order.source().subject(), "resolve"));
    }
    if (order.from() instanceof BuildRequirementProvider.Locked locked) {
      check(order.source(), locked, BuildVariant.NONE);
    }
    List<String> expected = expected(order.source(), order.from());
    Attempt attempt = run(order, expected);
    boolean wrong =
        !expected.isEmpty()
            && BackendResponse.requires(attempt.result(), store)
                .filter(asked -> !asked.containsAll(expected))
                .isPresent();
    return wrong ? run(order, List.of()) : attempt;
  }

  /// Refuses pinned tools that the source and the settings do not lead to.
  public void check(SourcePackage source, BuildRequirementProvider.Locked from, BuildVariant variant)
      throws InterruptedException {
    List<PinnedBuildRequirement> pins = from.requirements().pins();
    List<String> allowed = new ArrayList<>(from.allowed());
    if (usesSetuptools(source) && needsWheel(pins)) {
      allowed.add("wheel");
    }
    pinnedTools.check(
        source,
        from,
        from.wheels().fetchAll(source.subject(), pins),
        parse(source, allowed),
        variant,
        (installed, asked) -> {
          Set<ProjectName> names =
              installed.stream().map(BuildToolWheel::name).collect(Collectors.toSet());
          Attempt attempt =
              attempt(
                  new Order(source, from, BuildActionFactory.Goal.QUERY_REQUIREMENTS, asked),
                  ResolvedBuildRequirements.of(
                      pins.stream().filter(pin -> names.contains(pin.name())).toList()),
                  Optional.of(List.of()),
                  List.of(),
                  List.of());
          if (attempt.result().exitCode() == 0) {
            remember(attempt.withToolchain(), attempt);
          } else if (asked.equals(variant)
              && !source.isFolder()
              && BackendResponse.answer(attempt.result(), store) instanceof BackendResponse.Failed(String what)) {
            throw logs.failed(source, attempt.result(), what);
          }
          return parse(source, BackendResponse.requires(attempt.result(), store).orElse(List.of()));
        });
  }

  /// What a backend asks for as soon as it is asked, known from its version: an environment that
  /// has it from the start need not be made twice. Whether it did ask is looked at afterwards.
  private List<String> expected(SourcePackage source, BuildRequirementProvider from) {
    if (!(from instanceof BuildRequirementProvider.Resolved) || !usesSetuptools(source)) {
      return List.of();
    }
    List<PinnedBuildRequirement> pins = requirements(source, List.of(), from).pins();
    return needsWheel(pins) && pins.stream().noneMatch(pin -> pin.name().equals(WHEEL))
        ? List.of("wheel")
        : List.of();
  }

  private static boolean usesSetuptools(SourcePackage source) {
    return source.heedsBackend()
        && source.buildSystem().backend().startsWith("setuptools.build_meta");
  }

  private static boolean needsWheel(List<PinnedBuildRequirement> pins) {
    return pins.stream()
        .anyMatch(pin -> pin.name().equals(SETUPTOOLS) && pin.version().compareTo(OWN_WHEELS) < 0);
  }

  /// Resolves and fetches the tools of a package's first attempt.
  public List<BuildToolWheel> firstTools(SourcePackage source, BuildRequirementProvider from) {
    return from.wheels()
        .fetchAll(source.subject(), requirements(source, expected(source, from), from).pins());
  }

  /// @param expected what the backend will ask for, which saves asking it in a smaller environment
  private Attempt run(Order order, List<String> expected) throws InterruptedException {
    SourcePackage source = order.source();
    BuildRequirementProvider from = order.from();
    List<String> dynamic = new ArrayList<>(expected);
    List<Attempt> earlier = new ArrayList<>();
    if (from instanceof BuildRequirementProvider.Locked locked) {
      dynamic.addAll(locked.dynamic());
    }
    Set<String> known = new LinkedHashSet<>(source.requires());
    known.addAll(dynamic);
    ResolvedBuildRequirements requirements = requirements(source, dynamic, from);
    for (int i = 0; i < MOST; i++) {
      Optional<List<String>> met =
          from instanceof BuildRequirementProvider.Installed || !source.heedsBackend()
              ? Optional.empty()
              : Optional.of(met(known, requirements));
      Attempt attempt =
          attempt(order, requirements, met, List.copyOf(dynamic), List.copyOf(earlier));
      if (!(BackendResponse.answer(attempt.result(), store) instanceof BackendResponse.Requires asked)) {
        return attempt;
      }
      remember(attempt.withToolchain(), attempt);
      earlier.add(attempt);
      List<String> fresh = asked.missing().stream().filter(known::add).toList();
      if (fresh.isEmpty() || met.isEmpty()) {
        if (order.onlyAsk()) {
          return attempt;
        }
        throw failed(source, "its build backend asks again for what is installed");
      }
      dynamic.addAll(fresh);
      if (from instanceof BuildRequirementProvider.Locked locked) {
        throw new AsamanException(
            new Problem.StaleLock(
                locked.file(),
                source.subject() + ": its backend asks for more: " + BackendResponse.shown(fresh),
                source.name().value()));
      }
      if (!requirements.satisfiesAll(parse(source, fresh), markers)) {
        listener.onEvent(new ProgressEvent.Phase(source.subject(), "resolve"));
        requirements = requirements(source, dynamic, from);
      }
    }
    throw failed(
        source,
        "its build backend keeps asking for other build requirements: "
            + BackendResponse.shown(dynamic.getLast()));
  }

  /// What the environment has: the requirements as they are worded, and the names of all projects.
  private static List<String> met(Set<String> known, ResolvedBuildRequirements requirements) {
    return Stream.concat(
            known.stream(), requirements.pins().stream().map(pin -> pin.name().value()))
        .distinct()
        .toList();
  }

  private static AsamanException failed(SourcePackage source, String what) {
    return BuildLogs.withoutLog(source, what, "tell its maintainers");
  }

  private void remember(Action action, Attempt attempt) throws InterruptedException {
    if (!attempt.cached()) {
      runner.cache().put(action, attempt.result());
    }
  }

  /// Remembers what gave a wheel, and returns the action that it stands under: with the toolchain,
  /// unless the wheel is pure. Then that had no say in what the backend asked for before either.
  public Action remember(Attempt attempt, boolean pure) throws InterruptedException {
    Action action = pure ? attempt.pure() : attempt.withToolchain();
    remember(action, attempt);
    for (Attempt before : pure ? attempt.earlier() : List.<Attempt>of()) {
      if (!before.withToolchain().equals(before.pure())) {
        runner.cache().put(before.pure(), before.result());
      }
    }
    return action;
  }

  private ResolvedBuildRequirements requirements(
      SourcePackage source, List<String> dynamic, BuildRequirementProvider from) {
    return switch (from) {
      case BuildRequirementProvider.Installed _ -> ResolvedBuildRequirements.NONE;
      case BuildRequirementProvider.Locked locked -> locked.requirements();
      case BuildRequirementProvider.Resolved resolved -> {
        List<Requirement> all = new ArrayList<>(parse(source, source.requires()));
        all.addAll(parse(source, dynamic));
        yield resolved.resolver().apply(all);
      }
    };
  }

  private Attempt attempt(
      Order order,
      ResolvedBuildRequirements requirements,
      Optional<List<String>> known,
      List<String> dynamic,
      List<Attempt> earlier)
      throws InterruptedException {
    SourcePackage source = order.source();
    Optional<PreparedEnvironment> environment =
        order.from() instanceof BuildRequirementProvider.Installed
            ? Optional.empty()
            : Optional.of(environment(order, requirements));
    Optional<VendoredCrates> vendored =
        crates.of(
            source, order.from(), environment.map(PreparedEnvironment::wheels), order.variant());
    Action pure =
        actions.action(
            source,
            environment.map(PreparedEnvironment::directoryDigest),
            vendored,
            known,
            order.goal(),
            order.variant());
    Action action = pure;
    Optional<ActionResult> remembered = runner.cache().get(action);
    if (remembered.isEmpty()) {
      action = actions.with(runner.toolchains(), pure);
      remembered = runner.cache().get(action);
    }
    if (remembered.isEmpty() && !order.onlyAsk() && source.looksLong()) {
      listener.onEvent(new ProgressEvent.LongBuild(source.release()));
    }
    ActionResult result =
        remembered.isPresent()
            ? remembered.get()
            : order.onlyAsk()
                ? runner.execute(source, ActionExecutor.RUNS, action, environment)
                : runner.build(source, action, environment);
    return new Attempt(
        pure,
        action,
        result,
        remembered.isPresent(),
        requirements,
        environment,
        vendored,
        known,
        dynamic,
        earlier);
  }

  private PreparedEnvironment environment(Order order, ResolvedBuildRequirements requirements) {
    String subject = order.source().subject();
    listener.onEvent(new ProgressEvent.Phase(subject, "environment"));
    return environments.prepare(subject, order.from().wheels().fetchAll(subject, requirements.pins()));
  }

  static List<Requirement> parse(SourcePackage source, List<String> texts) {
    List<Requirement> requirements = new ArrayList<>();
    for (String text : texts) {
      try {
        requirements.add(BackendResponse.parse(text));
      } catch (IllegalArgumentException e) {
        throw failed(
            source,
            "its build backend asks for what is not a requirement: "
                + BackendResponse.shown(String.valueOf(e.getMessage())));
      }
    }
    return requirements;
  }
}
