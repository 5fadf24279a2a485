package org.asaman.engine.plan;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.LockOptions;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.plan.ToolchainPlanner.Wanted;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.config.Config;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.requirements.PipedInput;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;

/// Turns a request into plans: it chooses the system, selects what applies to its Python, and gives
/// each package its pins. It builds nothing.
public record BuildPlanner(BuildContext host, InputFileCache files, TargetSystemFactory systems, ProgressListener listener) {
  public BuildPlanner(BuildContext host, DependencySelection selection, ProgressListener listener) {
    this(
        host, new InputFileCache(host.environment(), selection), new TargetSystemFactory(host, listener), listener);
  }

  /// For `build`, `bundle` and `stress`: a plan for each Python and platform.
  public List<BuildPlan> toBuild(BuildRequest request) {
    return drafts(request).stream().map(this::complete).toList();
  }

  /// The same plans before their locks are read, which is enough to see that nothing has changed.
  public List<BuildPlan> drafts(BuildRequest request) {
    List<Wanted> hermetic = toolchains(request).hermetic(files.bundled(request, host.store()));
    List<TargetSystem> targets =
        hermetic.isEmpty()
            ? systems.unpinned(request)
            : hermetic.stream().map(wanted -> hermetic(request, wanted, CachePolicy.USE)).toList();
    List<BuildPlan> drafts =
        targets.stream().map(system -> withSdists(select(request, system))).toList();
    drafts.forEach(this::nameWhatIsLeftOut);
    return drafts;
  }

  private BuildPlan withSdists(BuildPlan plan) {
    if (plan.request().sources().isEmpty()) {
      return plan;
    }
    InstallerConfig installer = installer(plan, Path.of(""));
    return plan.withPackages(
        plan.request().sources().stream()
            .map(file ->
                new PackagePlan(
                    new SdistRequest.File(file, installer.config()), new PinSource.None(), installer))
            .toList(),
        List.of(),
        List.of());
  }

  /// Adds the lines and projects to a draft, each with its pins.
  public BuildPlan complete(BuildPlan plan) {
    BuildRequest request = plan.request();
    if (plan.isEmpty()) {
      return plan;
    }
    Optional<BuildLock> bundled = files.bundled(request, host.store());
    List<PackagePlan> packages = new ArrayList<>();
    List<PublishedWheelPlan> published = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementsInput input : plan.inputs()) {
      try {
        new PackagePlanner(input, files.lockOf(input.path()), plan.python(), request, bundled)
            .plan(packages, published, listener);
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    packages.addAll(plan.packages());
    BuildPlan whole =
        plan.withPackages(
            packages,
            published,
            request.projects().stream()
                .map(folder ->
                    new ProjectPlanner(plan, files, listener)
                        .toBuild(folder, installer(plan, folder), request.lockedBy()))
                .toList());
    return with(whole, ToolchainPlanner.of(whole), CachePolicy.USE);
  }

  /// For `lock`, of one requirements file or project folder: a plan for each Python.
  public List<LockPlan> toLock(BuildRequest request, LockUpdateOptions choice) {
    List<Wanted> wanted = toolchains(request).toLock(choice);
    List<BuildPlan> plans =
        wanted.stream().anyMatch(one -> one.spec().isHermetic())
            ? wanted.stream()
                .map(one -> select(request, hermetic(request, one, choice.cachePolicy())))
                .toList()
            : List.of(
                with(
                    withoutPackages(request),
                    wanted.stream().findFirst(),
                    request.projects().isEmpty() ? choice.cachePolicy() : CachePolicy.REFRESH));
    return plans.stream().map(plan -> toLock(plan, choice)).toList();
  }

  private LockPlan toLock(BuildPlan plan, LockUpdateOptions choice) {
    BuildRequest request = plan.request();
    InputFileCache.Lock before = files.locks(request).getFirst();
    if (!request.projects().isEmpty()) {
      Path folder = request.projects().getFirst();
      return LockPlan.ofProject(plan, folder, installer(plan, folder), before, choice);
    }
    nameWhatIsLeftOut(plan);
    return LockPlan.ofRequirements(plan, before, choice, kindToLock(request, choice).fromSource());
  }

  /// For `sync` and `verify wheels`, which have planned the packages of one target themselves.
  ///
  /// @param lock the target's pins, which choose the system
  public BuildPlan toSync(
      BuildRequest request,
      RequirementsInput input,
      BuildLock lock,
      List<PackagePlan> packages,
      List<PublishedWheelPlan> published) {
    Optional<Wanted> toolchain = lock.toolchain().map(Wanted::exactly);
    BuildPlan plan =
        lock.hermeticToolchain().isPresent()
            ? plan(
                request,
                hermetic(request, toolchain.orElseThrow(), CachePolicy.USE),
                List.of(input))
            : with(
                plan(request, systems.unpinned(request).getFirst(), List.of(input)),
                toolchain,
                CachePolicy.USE);
    nameWhatIsLeftOut(plan);
    return plan.withPackages(packages, published, List.of());
  }

  /// For `verify` of wheels with build records, whose packages are already planned.
  ///
  /// @param inputs name the indexes
  /// @param ofProject their lock, if these are wheels of the user's project. Its folder then stands
  ///   in for the packages
  public BuildPlan toRebuild(
      BuildRequest request,
      List<RequirementsInput> inputs,
      List<PackagePlan> packages,
      Optional<BuildLock> ofProject) {
    List<Path> folders =
        Collections.nCopies(ofProject.isPresent() ? packages.size() : 0, Path.of("."));
    BuildPlan base =
        plan(
            request.withOnlyInputs(inputs.stream().map(RequirementsInput::path).toList(), List.of()),
            systems.unpinned(request).getFirst(),
            inputs);
    // The Python of a hermetic project must be there before its lock is compared with it.
    Optional<Wanted> wanted =
        folders.isEmpty()
            ? ToolchainPlanner.of(base.withPackages(packages, List.of(), List.of()))
            : ofProject.flatMap(BuildLock::toolchain).map(Wanted::exactly);
    TargetSystemFactory.refuseInHermeticBuild(
        request.root().isPresent() && wanted.filter(one -> one.spec().isHermetic()).isPresent(),
        "--root");
    BuildPlan plan = with(base, wanted, CachePolicy.USE);
    return plan.withPackages(
        folders.isEmpty() ? packages : List.of(),
        List.of(),
        folders.stream()
            .map(folder ->
                new ProjectPlanner(plan, files, listener)
                    .toVerify(folder, packages.getFirst().installer()))
            .toList());
  }

  /// For `verify` of published wheels: a plan for each Python, without packages. The search for a
  /// recipe chooses their tools.
  public List<BuildPlan> toVerify(BuildRequest request, VerificationInterpreters.Scope pythonScope) {
    return toVerify(request, pythonScope, system -> select(request, system));
  }

  /// The same for an input that is already selected, and names the indexes.
  public List<BuildPlan> toVerify(
      BuildRequest request, RequirementsInput input, VerificationInterpreters.Scope pythonScope) {
    return toVerify(
        request.withOnlyInputs(List.of(), List.of()),
        pythonScope,
        system -> plan(request, system, List.of(input)));
  }

  private List<BuildPlan> toVerify(
      BuildRequest request,
      VerificationInterpreters.Scope pythonScope,
      Function<TargetSystem, BuildPlan> plan) {
    List<TargetSystem> targets =
        systems.toVerify(request, pythonScope).stream()
            .map(python -> TargetSystem.of(python, host, request.sandbox()))
            .toList();
    return targets.stream().map(plan.apply(targets.getFirst())::withSystem).toList();
  }

  /// The inputs and the index of a request, on this machine or its image.
  public BuildPlan withoutPackages(BuildRequest request) {
    return select(request, systems.unpinned(request).getFirst());
  }

  /// The locks that a hermetic build first writes, as others get the same wheels only with them.
  public Map<Path, BuildRequest> missingLocks(BuildRequest request) {
    if (!request.settings().toolchain().hermetic() || request.lockedBy().isPresent()) {
      return Map.of();
    }
    Map<Path, BuildRequest> locks = new LinkedHashMap<>();
    request.requirements().stream()
        .filter(file -> PipedInput.text(file).isEmpty())
        .forEach(file -> locks.put(BuildLockFile.pathFor(file), request.withOnlyInputs(List.of(file), List.of())));
    request
        .projects()
        .forEach(folder ->
            locks.put(BuildLockFile.pathForProject(folder), request.withOnlyInputs(List.of(), List.of(folder))));
    if (locks.size()
        < request.requirements().size() + request.projects().size() + request.sources().size()) {
      listener.warn(
          "an sdist or a pipe gets no lock, so others may build other wheels; list it in a requirements file");
    }
    locks.keySet().removeIf(Files::exists);
    return locks;
  }

  /// Names the settings and the words of `--upgrade` that a new lock has no use for.
  public void warnOfUnusedNames(BuildRequest request, LockUpdateOptions choice, MultiTargetLock lock) {
    warnOfUnusedSettings(request, lock);
    choice
        .unusedUpgradeWarnings(lock, files.locks(request).getFirst().file().path())
        .forEach(listener::warn);
  }

  /// An update can leave a setting behind, such as a patch for one version.
  public void warnOfUnusedSettings(BuildRequest request, MultiTargetLock lock) {
    for (Path file : request.requirements()) {
      Config config = files.settings(file);
      Set<Release> known = new HashSet<>();
      lock.locks().forEach(target -> known.addAll(target.packages().keySet()));
      lock.locks().forEach(target -> known.addAll(target.releases()));
      Set<ProjectName> locked = known.stream().map(Release::name).collect(Collectors.toSet());
      // A setting may be for the project itself, or for another group or platform.
      Set<ProjectName> others =
          Stream.concat(
                  LocalProjects.readName(file.resolveSibling("")).stream(),
                  files.parsed(file).allEntries().stream().flatMap(line -> line.project().stream()))
              .filter(name -> !locked.contains(name))
              .collect(Collectors.toSet());
      Stream.concat(
              config.entries().stream()
                  .filter(entry ->
                      !others.contains(entry.name())
                          && known.stream()
                              .noneMatch(one -> entry.appliesTo(one.name(), one.version())))
                  .map(entry -> entry.name().value() + entry.versions()),
              config.onlyBinary().stream()
                  .filter(name -> !others.contains(name) && !locked.contains(name))
                  .map(ProjectName::value))
          .forEach(what ->
              listener.warn(
                  config.file()
                      + ": the settings for "
                      + what
                      + " apply to no locked version; correct or remove them"));
    }
  }

  /// A hermetic run gets an error instead.
  public static void warnOfNoSandbox(BuildRequest request, ProgressListener listener) {
    if (request.sandbox() == SandboxKind.NONE && !request.settings().toolchain().hermetic()) {
      listener.warn("without a sandbox, builds can read and change all your files");
    }
  }

  /// The kind of lock that the settings, or else the old lock, and the options ask for. Nothing is
  /// downloaded.
  public LockOptions kindToLock(BuildRequest request, LockUpdateOptions choice) {
    return toolchains(request).kindToLock(choice);
  }

  /// The Pythons that may rebuild a wheel, the default first.
  public List<Interpreter> pythonsToVerify(BuildRequest request) {
    return systems.toVerify(request.withOnlyInputs(List.of(), List.of()), VerificationInterpreters.Scope.ALL);
  }

  /// The indexes of these inputs, without the Python that builds them.
  public IndexClients indexes(BuildRequest request, List<RequirementsInput> inputs) {
    return IndexClients.of(plan(request, systems.anyOnHost(request), inputs), host, listener);
  }

  /// The indexes that hermetic builds of these inputs will use, before their Python is there.
  public IndexClients hermeticIndexes(
      BuildRequest request, List<RequirementsInput> inputs, Map<String, String> markers) {
    return systems.indexes(
        plan(request, systems.anyOnHost(request), inputs, markers), Optional.empty());
  }

  /// The channel that hermetic builds of a request will use.
  public CondaToolchainProvider channel(BuildRequest request) {
    return systems.channel(forCondaClient(request));
  }

  /// Returns what resolves the shared packages of a new hermetic lock, for the first target of a
  /// request. Any thread may call it.
  public Supplier<PinnedToolchain> toolchainToLock(BuildRequest request, CondaToolchainProvider channel) {
    Wanted wanted = toolchains(request).toLock(LockUpdateOptions.DEFAULT).getFirst();
    return () -> wanted.resolve(channel, CachePolicy.USE);
  }

  private ToolchainPlanner toolchains(BuildRequest request) {
    return new ToolchainPlanner(request, files.locks(request), systems.onHost());
  }

  /// Lines are selected for conda's Python, so it is downloaded first. That needs only the files'
  /// index options.
  private TargetSystem hermetic(BuildRequest request, Wanted wanted, CachePolicy cachePolicy) {
    BuildPlan client = forCondaClient(request);
    if (wanted.spec().rules() == HermeticBuildRules.FIRST) {
      listener.note(
          "this lock keeps its wheels by asaman's older build rules; for hardened wheels with their licences and asaman's defaults, run asaman lock "
              + Stream.concat(request.requirements().stream(), request.projects().stream())
                  .findFirst()
                  .map(path -> path + " ")
                  .orElse("")
              + "--upgrade");
    }
    return systems.pinned(client, wanted, cachePolicy);
  }

  private BuildPlan forCondaClient(BuildRequest request) {
    TargetSystem here = systems.forCondaClient(request);
    List<DependencyFileReader.ParsedFile> parsed = request.requirements().stream().map(files::parsed).toList();
    files.requireSound(request);
    IndexOptions index =
        index(
            request,
            here.python().markers(),
            parsed.stream().flatMap(file -> file.requirements().stream()).toList(),
            List.of());
    return BuildPlan.withoutPackages(request, here, index, List.of());
  }

  private BuildPlan with(BuildPlan plan, Optional<Wanted> toolchain, CachePolicy cachePolicy) {
    return toolchain
        .map(wanted -> plan.withSystem(systems.pinned(plan, wanted, cachePolicy)))
        .orElse(plan);
  }

  private BuildPlan select(BuildRequest request, TargetSystem system) {
    return plan(
        request,
        system,
        files.select(request.requirements(), request.noHash(), system.python().markers()));
  }

  private BuildPlan plan(
      BuildRequest request, TargetSystem system, List<RequirementsInput> inputs) {
    return plan(request, system, inputs, system.python().markers());
  }

  /// @param markers decide which of the project's indexes a package comes from
  private BuildPlan plan(
      BuildRequest request,
      TargetSystem system,
      List<RequirementsInput> inputs,
      Map<String, String> markers) {
    IndexOptions index =
        index(
            request,
            markers,
            inputs.stream().map(RequirementsInput::file).toList(),
            inputs.stream().flatMap(input -> input.lines().stream()).toList());
    return BuildPlan.withoutPackages(request, system, index, inputs);
  }

  private IndexOptions index(
      BuildRequest request,
      Map<String, String> markers,
      List<RequirementsFile> read,
      List<RequirementLine> lines) {
    IndexOptions index =
        request.index().forSdists(read, ProjectIndexCollector.read(request, lines, host, markers));
    return request
        .packages()
        .stated()
        .map(stated -> new OutputFolderGuard(stated.output(), lines).limit(index))
        .orElse(index);
  }

  /// The installer's settings in a project's folder; warns of those that are not applied.
  private InstallerConfig installer(BuildPlan plan, Path folder) {
    InstallerConfig installer =
        InstallerConfigReader.readForProject(folder, host.environment(), plan.python().markers());
    installer.warnings().forEach(listener::warn);
    return installer;
  }

  /// Names the packages and settings of the inputs that this run does not use.
  private void nameWhatIsLeftOut(BuildPlan plan) {
    List<RequirementsInput> inputs = plan.inputs();
    inputs.forEach(input -> input.installer().warnings().forEach(listener::warn));
    if (plan.request().packages().isSynced()) {
      return; // `asaman sync` names them when the choice is made
    }
    inputs.forEach(input -> input.omissions().notesForBuild(input.path()).forEach(listener::note));
    plan.request().packages().onlyBinary().stream()
        .filter(name ->
            inputs.stream().allMatch(input -> input.installer().findRequirement(name.name()).isEmpty()))
        .forEach(name -> listener.warn("--only-binary " + name + ": no line has this project"));
  }
}
