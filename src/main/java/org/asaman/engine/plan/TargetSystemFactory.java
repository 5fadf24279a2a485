package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.index.registry.CondaChannelClient;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.execution.rootfs.RootfsCache;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.RattlerClient;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;

/// Finds the interpreters of a run, and opens its systems.
public final class TargetSystemFactory {
  private final OnceMap<List<?>, CondaToolchainProvider> channels = new OnceMap<>();
  private final OnceMap<PinnedToolchain, TargetSystem> hermetic = new OnceMap<>();
  private final OnceMap<List<?>, IndexClients> clients = new OnceMap<>();
  private final BuildContext host;
  private final ProgressListener listener;

  public TargetSystemFactory(BuildContext host, ProgressListener listener) {
    this.host = host;
    this.listener = listener;
  }

  /// This machine or the image, once for each interpreter that is named.
  List<TargetSystem> unpinned(BuildRequest request) {
    Optional<RootfsExecutionContext> root = root(request);
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      if (root.isEmpty()) {
        // The compilers are asked at the same time, and the cache keeps their answer for the
        // builds.
        Future<?> _ = beside.submit(() -> SystemToolchain.find(host.environment(), host.hostFileCache()));
      }
      return interpreters(request, root).stream()
          .map(python -> TargetSystem.of(python, host, request.sandbox()))
          .toList();
    }
  }

  /// Like [#anyOnHost], and fails if this machine cannot run a hermetic build.
  TargetSystem forCondaClient(BuildRequest request) {
    refuseInHermeticBuild(request.root().isPresent(), "--root");
    refuseIf(!Platform.BUILD_HOST.isCurrent(), Platform.UNSUPPORTED_HOST_MESSAGE, Platform.BUILD_IN_CI_HINT);
    try {
      requireSandbox(request);
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.NoSandbox(String what, String hint, _)
          ? new AsamanException(
              new Problem.NoSandbox(
                  what,
                  (hint.isEmpty() ? "" : hint + "; ")
                      + "an emulated processor, as in Docker on an Arm Mac, may have none: then "
                      + Platform.BUILD_IN_CI_HINT),
              e)
          : e;
    }
    return anyOnHost(request);
  }

  /// This machine with any Python, which builds nothing.
  TargetSystem anyOnHost(BuildRequest request) {
    return TargetSystem.of(
        onHost()
            .named(Interpreter.launcher().map(Path::toString).orElse(BuildRequest.DEFAULT_PYTHON)),
        host,
        request.sandbox());
  }

  /// The first such Python among [#installedPythons]. It tries those on PATH before it starts the
  /// others.
  public Optional<Interpreter> installed(String minor, Predicate<Interpreter> wanted) {
    ProjectPythonFinder project = new ProjectPythonFinder(List.of(), host.environment());
    PythonDiscovery pythons =
        new PythonDiscovery(project.trustedEnvironment(), host.hostFileCache(), Optional.empty());
    Predicate<Interpreter> fits = wanted.and(python -> python.name().minor().equals(minor));
    for (String program : List.of(project.defaultProgram(), minor)) {
      Optional<Interpreter> onPath = ExceptionTranslator.get(() -> pythons.named(program)).filter(fits);
      if (onPath.isPresent()) {
        return onPath;
      }
    }
    return pythons.all().stream().filter(fits).findFirst();
  }

  /// The system of a plan with a toolchain.
  ///
  /// @param cachePolicy whether earlier answers of conda-forge are ignored
  TargetSystem pinned(BuildPlan plan, ToolchainPlanner.Wanted wanted, CachePolicy cachePolicy) {
    BuildRequest request = plan.request();
    boolean whole = wanted.spec().isHermetic();
    refuseInHermeticBuild(whole && request.sandbox() == SandboxKind.NONE, "--sandbox none");
    refuseInHermeticBuild(whole && !request.settings().isolation(), "--no-isolation");
    refuseInHermeticBuild(whole && request.settings().raw(), "--raw");
    PinnedToolchain packages = wanted.resolve(channel(plan), cachePolicy);
    Supplier<TargetSystem> open =
        () -> plan.system().withToolchain(packages, channel(plan), host, request.sandbox());
    return whole ? hermetic.get(packages, open::get) : open.get();
  }

  /// The plan of a recipe that names these packages.
  public BuildPlan pin(BuildPlan plan, PinnedToolchain packages) {
    return plan.withSystem(
        pinned(plan, ToolchainPlanner.Wanted.exactly(packages), CachePolicy.USE));
  }

  static void refuseInHermeticBuild(boolean given, String option) {
    refuseIf(given, option + " cannot give the bytes of a hermetic build", "leave it out");
  }

  /// The indexes of a plan. Plans with equal options share their pages and connections.
  public IndexClients indexes(BuildPlan plan) {
    return indexes(plan, IndexClients.hostPython(plan));
  }

  IndexClients indexes(BuildPlan plan, Optional<Interpreter> python) {
    return clients.get(
        List.of(
            plan.index(),
            plan.request().index(),
            plan.request().offlineSource(),
            python.map(Interpreter::prefix)),
        () -> IndexClients.of(plan, python, host, listener));
  }

  /// conda-forge or its mirror. Its client comes from the plan's index.
  public CondaToolchainProvider channel(BuildPlan plan) {
    return channels.get(
        List.of(plan.index(), plan.request().requirements(), plan.request().projects()),
        () -> {
          Optional<String> mirror = plan.request().settings().toolchain().mirror();
          IndexClients indexes = IndexClients.of(plan, host, listener);
          RattlerClient client =
              new RattlerClient(
                  host.store(),
                  indexes.tools(),
                  plan.python(),
                  indexes.uv()::networkVariables,
                  mirror,
                  address ->
                      new CondaChannelClient(
                          address,
                          mirror.isPresent(),
                          indexes.configuration().get(),
                          host.environment(),
                          host.store(),
                          listener));
          return new CondaToolchainProvider(
              host.store(),
              client,
              plan.request().offlineSource(),
              new Lazy<>(() -> cutoff(plan)),
              listener);
        });
  }

  /// `--exclude-newer`, or else the installer's cooldown. The date of a source does not count, as
  /// libraries need their security fixes.
  private Optional<Instant> cutoff(BuildPlan plan) {
    BuildRequest request = plan.request();
    Map<String, String> markers = plan.python().markers();
    return request
        .settings()
        .asOf()
        .filter(date -> date.reason() == ResolutionCutoff.Reason.ASKED)
        .map(ResolutionCutoff::instant)
        .or(() ->
            Stream.concat(
                    request.requirements().stream()
                        .map(file -> InstallerConfigReader.readForInput(file, host.environment(), markers)),
                    (request.requirements().isEmpty() && request.projects().isEmpty()
                            ? Stream.of(Path.of(""))
                            : request.projects().stream())
                        .map(folder ->
                            InstallerConfigReader.readForProject(folder, host.environment(), markers)))
                .map(installer ->
                    new InstallerSettings(installer.globalSettings())
                        .cooldown()
                        .cutoff(ResolutionCutoff.today(Instant.now()).instant()))
                .filter(Instant.MAX::isAfter)
                .min(Comparator.naturalOrder()));
  }

  /// The interpreters that a verification may run, first the one that the wheels are for.
  public List<Interpreter> toVerify(BuildRequest request, VerificationInterpreters.Scope scope) {
    VerificationInterpreters pythons =
        new VerificationInterpreters(request, host.environment(), host.hostFileCache(), root(request));
    return scope == VerificationInterpreters.Scope.ALL
        ? pythons.find(listener)
        : List.of(pythons.target(listener));
  }

  PythonDiscovery onHost() {
    return new PythonDiscovery(host.environment(), host.hostFileCache(), Optional.empty());
  }

  private void requireSandbox(BuildRequest request) {
    host.sandboxCheck().require(request.sandbox(), request.root().isPresent());
  }

  private Optional<RootfsExecutionContext> root(BuildRequest request) {
    if (request.root().isPresent()) {
      requireSandbox(request); // before an image is downloaded
    }
    return request
        .root()
        .map(where ->
            RootfsExecutionContext.start(
                host.store(),
                new RootfsCache(host.store()).open(where, host.environment()),
                where,
                request.sandbox(),
                host.environment()));
  }

  /// All that are named, each once.
  private List<Interpreter> interpreters(BuildRequest request, Optional<RootfsExecutionContext> root) {
    Map<Path, Interpreter> byPath = new LinkedHashMap<>();
    for (String python : request.pythonsOrDefault()) {
      Interpreter interpreter = interpreter(python, root);
      byPath.putIfAbsent(interpreter.executable(), interpreter);
    }
    return List.copyOf(byPath.values());
  }

  /// Images for building wheels have no `python3` on their PATH, but one of each version elsewhere.
  private Interpreter interpreter(String python, Optional<RootfsExecutionContext> root) {
    PythonDiscovery pythons = new PythonDiscovery(host.environment(), host.hostFileCache(), root);
    try {
      return pythons.named(python);
    } catch (AsamanException e) {
      return root.filter(_ -> python.equals(BuildRequest.DEFAULT_PYTHON))
          .flatMap(_ -> PythonDiscovery.newestStable(pythons.find()))
          .orElseThrow(() -> e);
    }
  }

  /// Every Python of this machine that lies outside virtual environments and the checkout.
  public List<Interpreter> installedPythons() {
    Map<String, String> trusted =
        new ProjectPythonFinder(List.of(), host.environment()).trustedEnvironment();
    PythonDiscovery pythons = new PythonDiscovery(trusted, host.hostFileCache(), Optional.empty());
    List<Interpreter> all = new ArrayList<>(pythons.all());
    ExceptionTranslator.get(() -> pythons.named(BuildRequest.DEFAULT_PYTHON)).ifPresent(all::add);
    return all;
  }
}
