package org.asaman.build.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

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
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.conda.RattlerCondaClient;
import org.asaman.build.execution.rootfs.RootfsCache;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.registry.CondaChannelClient;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.host.python.PythonInterpreter;

/// Creates a [TargetSystem] (an interpreter plus compilers) for each Python that the user wants to
/// build for.
public final class TargetSystemFactory {
  private final ComputeOnceMap<List<?>, CondaToolchainProvider> condaProviders =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<PinnedToolchain, TargetSystem> hermeticSystems =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<List<?>, PackageIndexClients> indexClients = new ComputeOnceMap<>();
  private final SharedBuildResources resources;
  private final ProgressListener listener;

  public TargetSystemFactory(SharedBuildResources resources, ProgressListener listener) {
    this.resources = resources;
    this.listener = listener;
  }

  /// Returns a [TargetSystem] for each requested Python, without pinning compilers. Builds use
  /// whichever compilers are installed on this machine or in the `--root` image.
  List<TargetSystem> openUnpinned(BuildRequest request) {
    Optional<RootfsProgramRunner> rootfs = openRootfs(request);
    try (ExecutorService executor = Executors.newSingleThreadExecutor()) {
      if (rootfs.isEmpty()) {
        // Detect the installed compilers in the background, so that the result is cached when the
        // builds need it.
        Future<?> _ =
            executor.submit(
                () -> SystemToolchain.detect(resources.environment(), resources.fileCache()));
      }
      return resolveInterpreters(request, rootfs).stream()
          .map(python -> TargetSystem.of(python, resources, request.sandbox()))
          .toList();
    }
  }

  /// Returns the [TargetSystem] that runs asaman's conda client, which is always this machine.
  /// Throws if this machine cannot run `--hermetic` builds, for example because no sandbox works.
  TargetSystem openForCondaClient(BuildRequest request) {
    rejectInHermeticBuild(request.rootfs().isPresent(), "--root");
    throwUsageIf(
        !LinuxTargetPlatform.BUILD_HOST.isCurrent(),
        LinuxTargetPlatform.UNSUPPORTED_HOST_MESSAGE,
        LinuxTargetPlatform.BUILD_IN_CI_HINT);
    try {
      requireSandbox(request);
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.SandboxUnavailable(Message message, _))) {
        throw e;
      }
      Message error =
          message
              .withDetail("no sandbox works under emulation, as in Docker on Apple silicon")
              .withHints(LinuxTargetPlatform.BUILD_IN_CI_HINT);
      throw new AsamanException(new Problem.SandboxUnavailable(error, /* optional= */ false), e);
    }
    return openHost(request);
  }

  /// Returns a [TargetSystem] for this machine, ignoring which Python the user requested. Use it
  /// only for tasks that build nothing.
  TargetSystem openHost(BuildRequest request) {
    String python =
        PythonInterpreter.launcher().map(Path::toString).orElse(PythonInterpreter.DEFAULT_PROGRAM);
    return TargetSystem.of(hostDiscovery().resolve(python), resources, request.sandbox());
  }

  /// Returns an installed Python that has this minor version, such as `3.12`, and passes the
  /// filter. Tries `PATH` first, to avoid starting every installed Python.
  public Optional<PythonInterpreter> findInstalledPython(
      String minor, Predicate<PythonInterpreter> filter) {
    ProjectPythonFinder projectFinder = new ProjectPythonFinder(List.of(), resources.environment());
    PythonDiscovery discovery = trustedDiscovery(projectFinder);
    Predicate<PythonInterpreter> matches =
        filter.and(python -> python.name().minor().equals(minor));
    for (String executable : List.of(projectFinder.defaultExecutable(), minor)) {
      Optional<PythonInterpreter> pythonOnPath =
          ExceptionTranslator.tryGet(() -> discovery.resolve(executable)).filter(matches);
      if (pythonOnPath.isPresent()) {
        return pythonOnPath;
      }
    }
    return discovery.findAll().stream().filter(matches).findFirst();
  }

  /// Resolves the requested conda-forge compilers to exact versions. Returns a copy of the plan's
  /// target system that builds with those compilers.
  TargetSystem openPinned(
      BuildPlan plan, ToolchainPlanner.ToolchainRequest toolchainRequest, CachePolicy cachePolicy) {
    BuildRequest request = plan.request();
    boolean isHermetic = toolchainRequest.spec().isHermetic();
    if (isHermetic) {
      requireHermeticOptions(request);
    }

    PinnedToolchain toolchain = toolchainRequest.resolve(condaProvider(plan), cachePolicy);
    Supplier<TargetSystem> systemSupplier =
        () ->
            plan.system()
                .withToolchain(toolchain, condaProvider(plan), resources, request.sandbox());
    return isHermetic ? hermeticSystems.get(toolchain, systemSupplier::get) : systemSupplier.get();
  }

  /// Returns a copy of the plan that builds with exactly the conda packages in `toolchain`.
  public BuildPlan pinToolchain(BuildPlan plan, PinnedToolchain toolchain) {
    return plan.withSystem(
        openPinned(plan, ToolchainPlanner.ToolchainRequest.exactly(toolchain), CachePolicy.USE));
  }

  static void requireHermeticOptions(BuildRequest request) {
    rejectInHermeticBuild(request.sandbox() == SandboxKind.NONE, "--sandbox none");
    rejectInHermeticBuild(!request.settings().isolation(), "--no-isolation");
    rejectInHermeticBuild(request.settings().raw(), "--raw");
  }

  static void rejectInHermeticBuild(boolean isOptionSet, String option) {
    throwUsageIf(
        isOptionSet,
        "`" + option + "` cannot be used in a hermetic build (with locked Python and compilers)",
        Hint.of("remove `" + option + "`"));
  }

  /// Returns the package index clients for a build. Builds with the same index options share their
  /// clients, to reuse connections and cached pages.
  public PackageIndexClients indexClients(BuildPlan plan) {
    return indexClients(plan, PackageIndexClients.hostPython(plan));
  }

  PackageIndexClients indexClients(BuildPlan plan, Optional<PythonInterpreter> python) {
    return indexClients.get(
        List.of(
            plan.indexOptions(),
            plan.request().index(),
            plan.request().offlineSource(),
            python.map(PythonInterpreter::prefix)),
        () -> PackageIndexClients.of(plan, python, resources, listener));
  }

  /// Returns the provider that downloads packages from conda-forge or a mirror.
  ///
  /// The provider needs the Python package py-rattler, and fetches it from the build plan's package
  /// index.
  public CondaToolchainProvider condaProvider(BuildPlan plan) {
    return condaProviders.get(
        List.of(plan.indexOptions(), plan.request().requirements(), plan.request().projects()),
        () -> {
          Optional<String> mirror = plan.request().settings().toolchain().mirror();
          PackageIndexClients indexes = PackageIndexClients.of(plan, resources, listener);
          RattlerCondaClient client =
              new RattlerCondaClient(
                  resources.store(),
                  indexes.toolIndex(),
                  plan.python(),
                  indexes.uv()::networkVariables,
                  mirror,
                  url ->
                      new CondaChannelClient(
                          url,
                          mirror.isPresent(),
                          indexes.configuration().get(),
                          resources.environment(),
                          resources.store(),
                          listener));
          return new CondaToolchainProvider(
              resources.store(),
              client,
              plan.request().offlineSource(),
              new Lazy<>(() -> condaCutoff(plan)),
              listener);
        });
  }

  /// Returns the latest allowed upload time for conda packages. It comes from `--exclude-newer`, or
  /// else from the minimum package age configured for pip or uv.
  ///
  /// Unlike build tools, conda packages are not limited to the sdist's release date, because
  /// libraries need their security fixes.
  private Optional<Instant> condaCutoff(BuildPlan plan) {
    BuildRequest request = plan.request();
    Optional<ExcludeNewerCutoff> explicitCutoff =
        request.settings().cutoff().filter(ExcludeNewerCutoff::isExplicit);
    if (explicitCutoff.isPresent()) {
      return explicitCutoff.map(ExcludeNewerCutoff::instant);
    }
    Map<String, String> markers = plan.python().markers();
    Map<String, String> environment = resources.environment();
    boolean hasInputs = !request.requirements().isEmpty() || !request.projects().isEmpty();
    List<Path> folders = hasInputs ? request.projects() : List.of(Path.of(""));
    return Stream.concat(
            request.requirements().stream()
                .map(file -> PipAndUvSettingsReader.readForInput(file, environment, markers)),
            folders.stream()
                .map(folder -> PipAndUvSettingsReader.readForProject(folder, environment, markers)))
        .map(installer -> new InstallerBuildSettings(installer.globalSettings()).excludeNewer())
        .flatMap(limit -> ExcludeNewerCutoff.latestAllowedUpload(limit, Instant.now()).stream())
        .min(Comparator.naturalOrder());
  }

  /// Returns the Python interpreters available to `asaman verify`. The list starts with the
  /// interpreter that the wheels will be installed into.
  public List<PythonInterpreter> findVerificationPythons(
      BuildRequest request, VerificationPythonFinder.Scope scope) {
    List<PythonInterpreter> pythons =
        switch (scope) {
          case ALL -> pythonFinder(request).findAll(listener);
          case TARGET -> List.of(findDefaultPython(request));
          case TARGET_OR_DEFAULT -> List.of(pythonFinder(request).findTargetOrDefault(listener));
        };
    if (!request.pythons().isEmpty()
        || request.rootfs().isPresent()
        || new ProjectPythonFinder(request.requirements(), resources.environment()).hasRequest()) {
      return pythons;
    }
    return request.requirements().stream()
        .flatMap(input -> ProjectPythonFinder.findVerificationPreference(input).stream())
        .findFirst()
        .map(preference ->
            preference.select(
                pythons.getFirst(), () -> findInstalledPythons(request.requirements()), listener))
        .filter(python -> !python.equals(pythons.getFirst()))
        .map(python ->
            scope == VerificationPythonFinder.Scope.ALL
                ? Stream.concat(Stream.of(python), pythons.stream()).toList()
                : List.of(python))
        .orElse(pythons);
  }

  /// Returns the Python that `--python`, the virtual environment or `.python-version` selects, or
  /// else this machine's default. Ignores the files of other tools, such as a `Dockerfile`.
  public PythonInterpreter findDefaultPython(BuildRequest request) {
    return pythonFinder(request).findTarget(listener);
  }

  private VerificationPythonFinder pythonFinder(BuildRequest request) {
    return new VerificationPythonFinder(
        request, resources.environment(), resources.fileCache(), openRootfs(request));
  }

  private PythonDiscovery trustedDiscovery(ProjectPythonFinder finder) {
    return new PythonDiscovery(
        finder.trustedEnvironment(), resources.fileCache(), Optional.empty());
  }

  PythonDiscovery hostDiscovery() {
    return new PythonDiscovery(resources.environment(), resources.fileCache(), Optional.empty());
  }

  /// Returns the interpreters of this machine that the `--python` options select.
  public List<PythonInterpreter> resolveOnHost(List<String> pythons) {
    return pythons.stream().map(hostDiscovery()::resolve).toList();
  }

  /// Throws if the sandbox that the request asks for does not work on this machine.
  public void requireSandbox(BuildRequest request) {
    resources.sandboxCheck().requireAvailable(request.sandbox(), request.rootfs().isPresent());
  }

  private Optional<RootfsProgramRunner> openRootfs(BuildRequest request) {
    if (request.rootfs().isEmpty()) {
      return Optional.empty();
    }
    requireSandbox(request); // Fail before downloading an image.
    String location = request.rootfs().get();
    RootfsDirectory root =
        new RootfsCache(resources.store()).open(location, resources.environment());
    return Optional.of(
        RootfsProgramRunner.create(
            resources.store(), root, location, request.sandbox(), resources.environment()));
  }

  /// Returns the requested interpreters, without duplicates. If `python3` is requested but missing
  /// from a container image, as in manylinux, uses the image's newest stable Python.
  private List<PythonInterpreter> resolveInterpreters(
      BuildRequest request, Optional<RootfsProgramRunner> rootfs) {
    PythonDiscovery discovery =
        new PythonDiscovery(resources.environment(), resources.fileCache(), rootfs);
    Map<Path, PythonInterpreter> interpretersByPath = new LinkedHashMap<>();
    for (String python : request.pythonsOrDefault()) {
      PythonInterpreter interpreter =
          rootfs.isPresent() && python.equals(PythonInterpreter.DEFAULT_PROGRAM)
              ? discovery.resolveOrNewest(python, discovery::findOnePerMinor)
              : discovery.resolve(python);
      interpretersByPath.putIfAbsent(interpreter.executable(), interpreter);
    }
    return List.copyOf(interpretersByPath.values());
  }

  /// Returns all Pythons on this machine, except those inside a virtual environment or the current
  /// project.
  public List<PythonInterpreter> findInstalledPythons() {
    return findInstalledPythons(List.of());
  }

  /// Like [#findInstalledPythons()], but also skips interpreters inside the projects that contain
  /// `inputs`.
  List<PythonInterpreter> findInstalledPythons(List<Path> inputs) {
    PythonDiscovery discovery =
        trustedDiscovery(new ProjectPythonFinder(inputs, resources.environment()));
    List<PythonInterpreter> interpreters = new ArrayList<>(discovery.findAll());
    ExceptionTranslator.tryGet(() -> discovery.resolve(PythonInterpreter.DEFAULT_PROGRAM))
        .ifPresent(interpreters::add);
    return interpreters;
  }
}
