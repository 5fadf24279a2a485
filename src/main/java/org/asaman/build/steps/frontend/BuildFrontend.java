package org.asaman.build.steps.frontend;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory.PreparedEnvironment;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.source.crates.VendoredCrates;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildActionFactory.Goal;
import org.asaman.build.toolchain.hermetic.CompileTimeEstimator;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;

/// A PEP 517 build frontend. It installs a package's build requirements and calls the build
/// backend, and repeats both steps while the backend reports additional requirements.
public record BuildFrontend(
    DiskCacheStore store,
    Map<String, String> markers,
    BuildEnvironmentFactory environmentFactory,
    PinnedBuildToolValidator pinValidator,
    RustCrateProvider crateProvider,
    BuildActionFactory actionFactory,
    BuildActionRunner runner,
    BuildLogReporter logs,
    ProgressListener listener) {
  private static final int MAX_ATTEMPTS = 4;

  private static final ProjectName SETUPTOOLS = ProjectName.of("setuptools");
  private static final ProjectName WHEEL = ProjectName.of("wheel");

  /// The first version of setuptools that builds wheels without the `wheel` package.
  private static final Version SETUPTOOLS_WITH_BDIST_WHEEL = Version.parse("70.1");

  private record Request(
      SourcePackage source, BuildRequirementProvider provider, Goal goal, BuildVariant variant) {
    boolean isQueryOnly() {
      return goal == Goal.QUERY_REQUIREMENTS;
    }
  }

  /// The inputs and result of one call to the build backend.
  ///
  /// @param pureAction the build step without compiler versions, used as the cache key of a pure
  ///   Python wheel
  /// @param toolchainAction the build step with compiler versions, used as the cache key of a
  ///   native wheel. After a cache hit for a pure Python wheel, this field just repeats
  ///   `pureAction`
  /// @param environment the build's virtual environment; empty with `--no-isolation`
  /// @param satisfiedRequirements the build requirements confirmed to be installed; absent if they
  ///   were not checked
  /// @param dynamicRequirements the extra requirements from `get_requires_for_build_wheel`
  /// @param previousAttempts earlier calls that stopped because the backend needed more build
  ///   requirements
  public record Attempt(
      BuildAction pureAction,
      BuildAction toolchainAction,
      BuildActionResult result,
      boolean cached,
      ResolvedBuildRequirements requirements,
      Optional<PreparedEnvironment> environment,
      Optional<VendoredCrates> crates,
      Optional<List<String>> satisfiedRequirements,
      List<String> dynamicRequirements,
      List<Attempt> previousAttempts) {

    public List<BuildToolWheel> toolWheels() {
      return environment.map(PreparedEnvironment::wheels).orElse(List.of());
    }
  }

  /// Builds a package, or reuses a cached result. Returns the result of the last backend call,
  /// which the caller must check for failure.
  public Attempt build(
      SourcePackage source, BuildRequirementProvider provider, BuildVariant variant)
      throws InterruptedException {
    return run(new Request(source, provider, Goal.BUILD, variant));
  }

  /// Discovers a package's build requirements without building a wheel. Installs what the backend
  /// requests and queries it again, until nothing is missing.
  public Attempt queryRequirements(SourcePackage source, BuildRequirementProvider provider)
      throws InterruptedException {
    return queryRequirements(source, provider, BuildVariant.NONE);
  }

  public Attempt queryRequirements(
      SourcePackage source, BuildRequirementProvider provider, BuildVariant variant)
      throws InterruptedException {
    Attempt attempt = run(new Request(source, provider, Goal.QUERY_REQUIREMENTS, variant));
    return switch (BuildBackendResponse.fromResult(attempt.result(), store)) {
      case BuildBackendResponse.Requires _ -> attempt;
      case BuildBackendResponse.Failed(Message message) ->
          throw logs.buildError(source, attempt.result(), message);
      case BuildBackendResponse.Built _ -> {
        String summary = "its build backend built a wheel when asked only for its requirements";
        throw logs.buildError(
            source, attempt.result(), Message.of(summary, BuildHints.REPORT_UPSTREAM));
      }
    };
  }

  private Attempt run(Request request) throws InterruptedException {
    if (request.provider() instanceof BuildRequirementProvider.Resolved) {
      listener.onEvent(new ProgressEvent.Phase(request.source().subject(), "resolve"));
    }
    if (request.provider() instanceof BuildRequirementProvider.Locked locked) {
      checkPinnedTools(request.source(), locked, BuildVariant.NONE);
    }
    List<String> predictedRequirements =
        predictDynamicRequirements(request.source(), request.provider());
    Attempt attempt = runUntilSatisfied(request, predictedRequirements);
    boolean isPredictionWrong =
        !predictedRequirements.isEmpty()
            && BuildBackendResponse.readRequirements(attempt.result(), store)
                .filter(
                    actualRequirements -> !actualRequirements.containsAll(predictedRequirements))
                .isPresent();
    return isPredictionWrong ? runUntilSatisfied(request, List.of()) : attempt;
  }

  /// Checks a package's pinned build tools. Throws if a required tool is missing from the pins, or
  /// if the pins include a tool that nothing requires.
  public void checkPinnedTools(
      SourcePackage source, BuildRequirementProvider.Locked provider, BuildVariant variant)
      throws InterruptedException {
    List<PinnedBuildRequirement> pins = provider.requirements().pins();
    List<String> allowedRequirements = new ArrayList<>(provider.allowedRequirements());
    if (usesSetuptools(source) && needsWheelPackage(pins)) {
      allowedRequirements.add("wheel");
    }
    pinValidator.check(
        source,
        provider,
        provider.wheelProvider().fetchAll(source.subject(), pins),
        parseRequirements(source, allowedRequirements),
        variant,
        (installedTools, queryVariant) -> {
          Set<ProjectName> installedNames =
              installedTools.stream().map(BuildToolWheel::name).collect(Collectors.toSet());
          Attempt attempt =
              runAttempt(
                  new Request(source, provider, Goal.QUERY_REQUIREMENTS, queryVariant),
                  ResolvedBuildRequirements.of(
                      pins.stream().filter(pin -> installedNames.contains(pin.name())).toList()),
                  Optional.of(List.of()),
                  List.of(),
                  List.of());
          if (attempt.result().exitCode() == 0) {
            cacheResult(attempt.toolchainAction(), attempt);
          } else if (queryVariant.equals(variant)
              && !source.isFolder()
              && BuildBackendResponse.fromResult(attempt.result(), store)
                  instanceof BuildBackendResponse.Failed(Message message)) {
            throw logs.buildError(source, attempt.result(), message);
          }
          return parseRequirements(
              source,
              BuildBackendResponse.readRequirements(attempt.result(), store).orElse(List.of()));
        });
  }

  /// Predicts the result of `get_requires_for_build_wheel`: setuptools before 70.1 requests
  /// `wheel`. Installing `wheel` up front avoids creating the build environment twice.
  private List<String> predictDynamicRequirements(
      SourcePackage source, BuildRequirementProvider provider) {
    if (!(provider instanceof BuildRequirementProvider.Resolved) || !usesSetuptools(source)) {
      return List.of();
    }
    List<PinnedBuildRequirement> pins = resolveRequirements(source, List.of(), provider).pins();
    return needsWheelPackage(pins) && pins.stream().noneMatch(pin -> pin.name().equals(WHEEL))
        ? List.of("wheel")
        : List.of();
  }

  private static boolean usesSetuptools(SourcePackage source) {
    return source.usesBackendRequirements()
        && source.buildSystem().backend().startsWith("setuptools.build_meta");
  }

  private static boolean needsWheelPackage(List<PinnedBuildRequirement> pins) {
    return pins.stream()
        .anyMatch(pin ->
            pin.name().equals(SETUPTOOLS)
                && pin.version().compareTo(SETUPTOOLS_WITH_BDIST_WHEEL) < 0);
  }

  /// Resolves and downloads the build requirements that are known before the build backend runs.
  /// The backend may request more later.
  public List<BuildToolWheel> fetchInitialTools(
      SourcePackage source, BuildRequirementProvider provider) {
    List<String> predictedRequirements = predictDynamicRequirements(source, provider);
    List<PinnedBuildRequirement> pins =
        resolveRequirements(source, predictedRequirements, provider).pins();
    return provider.wheelProvider().fetchAll(source.subject(), pins);
  }

  /// Runs the build backend. Each time the backend asks for more build requirements, installs them
  /// and runs it again.
  ///
  /// @param predictedRequirements requirements that the backend will probably ask for. They are
  ///   installed up front
  private Attempt runUntilSatisfied(Request request, List<String> predictedRequirements)
      throws InterruptedException {
    SourcePackage source = request.source();
    BuildRequirementProvider provider = request.provider();
    List<String> dynamicRequirements = new ArrayList<>(predictedRequirements);
    List<Attempt> previousAttempts = new ArrayList<>();
    if (provider instanceof BuildRequirementProvider.Locked locked) {
      dynamicRequirements.addAll(locked.dynamicRequirements());
    }
    Set<String> seenRequirements = new LinkedHashSet<>(source.buildRequirements());
    seenRequirements.addAll(dynamicRequirements);
    ResolvedBuildRequirements requirements =
        resolveRequirements(source, dynamicRequirements, provider);
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      Optional<List<String>> satisfiedRequirements =
          provider instanceof BuildRequirementProvider.Preinstalled
                  || !source.usesBackendRequirements()
              ? Optional.empty()
              : Optional.of(listSatisfiedRequirements(seenRequirements, requirements));
      Attempt attempt =
          runAttempt(
              request,
              requirements,
              satisfiedRequirements,
              List.copyOf(dynamicRequirements),
              List.copyOf(previousAttempts));
      if (!(BuildBackendResponse.fromResult(attempt.result(), store)
          instanceof BuildBackendResponse.Requires response)) {
        return attempt;
      }
      cacheResult(attempt.toolchainAction(), attempt);
      previousAttempts.add(attempt);
      List<String> newRequirements =
          response.requirements().stream().filter(seenRequirements::add).toList();
      if (newRequirements.isEmpty() || satisfiedRequirements.isEmpty()) {
        if (request.isQueryOnly()) {
          return attempt;
        }
        throw backendError(
            source,
            "its build backend requests dependencies that are already installed"
                + (response.requirements().isEmpty()
                    ? ""
                    : ": " + BuildBackendResponse.abbreviate(response.requirements())));
      }
      dynamicRequirements.addAll(newRequirements);
      if (provider instanceof BuildRequirementProvider.Locked locked) {
        throw AsamanException.staleLock(
            locked.pinFile(),
            source.subject()
                + ": its build backend has requirements that are not locked: "
                + BuildBackendResponse.abbreviate(newRequirements),
            source.name().value());
      }
      if (!requirements.satisfiesAll(parseRequirements(source, newRequirements), markers)) {
        listener.onEvent(new ProgressEvent.Phase(source.subject(), "resolve"));
        requirements = resolveRequirements(source, dynamicRequirements, provider);
      }
    }
    throw backendError(
        source,
        "its build backend keeps requesting more build dependencies, such as "
            + BuildBackendResponse.abbreviate(dynamicRequirements.getLast()));
  }

  /// Lists requirements that the installed build tools are known to satisfy. The list contains
  /// `seenRequirements` and the bare name of each installed tool, such as `setuptools`.
  private static List<String> listSatisfiedRequirements(
      Set<String> seenRequirements, ResolvedBuildRequirements requirements) {
    return Stream.concat(
            seenRequirements.stream(), requirements.pins().stream().map(pin -> pin.name().value()))
        .distinct()
        .toList();
  }

  private static AsamanException backendError(SourcePackage source, String message) {
    return BuildLogReporter.errorWithoutLog(source, message, BuildHints.REPORT_UPSTREAM);
  }

  private void cacheResult(BuildAction action, Attempt attempt) throws InterruptedException {
    if (!attempt.cached()) {
      runner.cache().put(action, attempt.result());
    }
  }

  /// Caches a successful build, and returns its cache key.
  ///
  /// Compilers cannot affect a pure Python wheel, so its cache key omits their versions. If
  /// building that wheel took several calls to the build backend, each call is cached under such a
  /// key.
  public BuildAction cacheResult(Attempt attempt, boolean isPure) throws InterruptedException {
    BuildAction action = isPure ? attempt.pureAction() : attempt.toolchainAction();
    cacheResult(action, attempt);
    for (Attempt previousAttempt : isPure ? attempt.previousAttempts() : List.<Attempt>of()) {
      if (!previousAttempt.toolchainAction().equals(previousAttempt.pureAction())) {
        runner.cache().put(previousAttempt.pureAction(), previousAttempt.result());
      }
    }
    return action;
  }

  private ResolvedBuildRequirements resolveRequirements(
      SourcePackage source, List<String> dynamicRequirements, BuildRequirementProvider provider) {
    return switch (provider) {
      case BuildRequirementProvider.Preinstalled _ -> ResolvedBuildRequirements.NONE;
      case BuildRequirementProvider.Locked locked -> locked.requirements();
      case BuildRequirementProvider.Resolved resolved -> {
        List<Requirement> requirements =
            new ArrayList<>(parseRequirements(source, source.buildRequirements()));
        requirements.addAll(parseRequirements(source, dynamicRequirements));
        yield resolved.resolver().apply(requirements);
      }
    };
  }

  private Attempt runAttempt(
      Request request,
      ResolvedBuildRequirements requirements,
      Optional<List<String>> satisfiedRequirements,
      List<String> dynamicRequirements,
      List<Attempt> previousAttempts)
      throws InterruptedException {
    SourcePackage source = request.source();
    BuildRequirementProvider provider = request.provider();
    Optional<PreparedEnvironment> environment = Optional.empty();
    if (!(provider instanceof BuildRequirementProvider.Preinstalled)) {
      listener.onEvent(new ProgressEvent.Phase(source.subject(), "environment"));
      List<BuildToolWheel> tools =
          provider.wheelProvider().fetchAll(source.subject(), requirements.pins());
      environment = Optional.of(environmentFactory.prepare(source.subject(), tools));
    }
    Optional<VendoredCrates> crates =
        crateProvider.vendorIfNeeded(
            source, provider, environment.map(PreparedEnvironment::wheels), request.variant());
    BuildAction pureAction =
        actionFactory.create(
            source,
            environment.map(PreparedEnvironment::directoryDigest),
            crates,
            satisfiedRequirements,
            request.goal(),
            request.variant());
    BuildAction action = pureAction;
    Optional<BuildActionResult> cachedResult = runner.cache().get(action);
    if (cachedResult.isEmpty()) {
      action = actionFactory.withToolchain(runner.systemToolchain(), pureAction);
      cachedResult = runner.cache().get(action);
    }
    if (cachedResult.isEmpty() && !request.isQueryOnly()) {

      listener.onEvent(
          new ProgressEvent.BuildStarting(
              source.release(),
              new CompileTimeEstimator(source, store)::declaresExtensions,
              () -> new ExpectedBuildTime(store).ofCompiling(source)));
    }
    BuildActionResult result =
        cachedResult.isPresent()
            ? cachedResult.get()
            : runner.callBackend(source, action, environment, request.goal());
    return new Attempt(
        pureAction,
        action,
        result,
        cachedResult.isPresent(),
        requirements,
        environment,
        crates,
        satisfiedRequirements,
        dynamicRequirements,
        previousAttempts);
  }

  static List<Requirement> parseRequirements(SourcePackage source, List<String> texts) {
    try {
      return texts.stream()
          .map(BuildBackendResponse::parseRequirement)
          .map(source.installer()::withRuntimeVersion)
          .toList();
    } catch (IllegalArgumentException e) {
      String reason = BuildBackendResponse.abbreviate(String.valueOf(e.getMessage()));
      throw backendError(source, "its build backend returned an invalid requirement: " + reason);
    }
  }
}
