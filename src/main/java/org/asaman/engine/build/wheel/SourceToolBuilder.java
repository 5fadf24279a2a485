package org.asaman.engine.build.wheel;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.buildenv.resolver.CutoffCandidates;
import org.asaman.engine.buildenv.resolver.BuildRequirementResolver;
import org.asaman.engine.buildenv.resolver.BuildToolConstraints;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.buildenv.resolver.UvError;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.PublishedWheelPlan;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.Cooldown;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// Builds the build tools that must not or cannot be wheels of an index: those that the project
/// takes from elsewhere, and those with only an sdist.
public final class SourceToolBuilder {
  /// Limits the builds that one sdist can cause.
  private static final int DEEPEST = 10;

  /// By the folder or the request that names their source.
  private final Map<Object, ValueOrProblem<BuildToolWheel>> bySource = new HashMap<>();

  private final Map<PinnedBuildRequirement, Tool> byPin = new ConcurrentHashMap<>();

  /// The tools that are being built, each for the one before.
  private final List<String> open = new ArrayList<>();

  private final Interpreter interpreter;
  private final BuildRequirementResolver resolver;
  private final SourceFetcher sources;
  private final IndexClient buildIndex;
  private final PinnedFileCheck listedSdists;
  private final PinnedFileCheck listedTools;
  private final Builder builder;
  private final boolean fromSource;
  private final ProgressListener listener;

  public SourceToolBuilder(
      Interpreter interpreter,
      BuildRequirementResolver resolver,
      SourceFetcher sources,
      IndexClient buildIndex,
      PinnedFileCheck listedSdists,
      PinnedFileCheck listedTools,
      Builder builder,
      boolean fromSource,
      ProgressListener listener) {
    this.interpreter = interpreter;
    this.resolver = resolver;
    this.sources = sources;
    this.buildIndex = buildIndex;
    this.listedSdists = listedSdists;
    this.listedTools = listedTools;
    this.builder = builder;
    this.fromSource = fromSource;
    this.listener = listener;
  }

  /// Builds a tool with the steps of any wheel, which may lead back here for the tool's own tools.
  public interface Builder {
    BuiltWheel build(PackagePlan tool) throws InterruptedException;

    BuiltWheel build(Path folder, InstallerConfig installer) throws InterruptedException;
  }

  /// What resolving does with a tool that has no wheel.
  public enum OnMissingWheel {
    BUILD,
    FAIL
  }

  /// How requirements are resolved.
  ///
  /// @param choices the first of these dates counts at which they fit together
  public record Choice(CutoffCandidates choices, InstallerConfig installer, OnMissingWheel onMissingWheel) {
    boolean buildsTools() {
      return onMissingWheel == OnMissingWheel.BUILD;
    }
  }

  /// A tool that is not a wheel of an index.
  ///
  /// @param sdist empty if the project has it as a folder or a wheel
  public record Tool(BuildToolWheel wheel, Optional<SourcePackage> sdist) {}

  /// The wheels that were built here, and the others from `index`.
  BuildToolWheelProvider or(BuildToolWheelProvider index) {
    return (subject, pin) -> find(pin).map(Tool::wheel).orElseGet(() -> index.fetch(subject, pin));
  }

  public Optional<Tool> find(PinnedBuildRequirement pin) {
    return Optional.ofNullable(byPin.get(pin));
  }

  /// Resolves build requirements. Only its wheel tells what a tool needs, so this starts again
  /// after each tool that it builds.
  public ResolvedBuildRequirements resolve(SourcePackage user, List<Requirement> asked, Choice from) {
    InstallerConfig installer = withSources(user, from.installer());
    Map<String, String> markers = interpreter.markers();
    SortedMap<ProjectName, BuildToolWheel> built = new TreeMap<>();
    Predicate<ProjectName> elsewhere =
        name -> !built.containsKey(name) && isElsewhere(name, installer);
    Predicate<Release> notAsWheel =
        tool ->
            elsewhere.test(tool.name())
                || (!built.containsKey(tool.name())
                    && installer.needsSourceBuild(tool, user.installer(), fromSource));
    for (Requirement tool : asked) {
      if (from.buildsTools() && elsewhere.test(tool.name()) && tool.appliesTo(markers, Set.of())) {
        built.put(tool.name(), fromElsewhere(user, tool.name(), installer, Optional.empty()));
      }
    }
    while (true) {
      BuildToolConstraints limits =
          new BuildToolConstraints(
              user.installer(),
              user.installer().constraints(markers),
              List.copyOf(built.values()),
              user.config().allBuildRequires());
      Lack lack;
      try {
        ResolvedBuildRequirements resolved =
            resolver.resolve(user.subject(), asked, from.choices(), limits);
        Optional<Release> other =
            resolved.pins().stream().map(PinnedBuildRequirement::release).filter(notAsWheel).findFirst();
        if (other.isEmpty()) {
          return resolved;
        }
        lack =
            new Lack(
                Requirement.parse(other.get().toString()),
                BuildRequirementResolver.resolutionError(
                    user.subject(),
                    other.get().subject() + " has no sdist",
                    "take it out of no-binary, and remove any patch for it"));
      } catch (AsamanException e) {
        lack = new Lack(lacking(e.problem(), installer, elsewhere).orElseThrow(() -> e), e);
      }
      ProjectName name = lack.tool().name();
      if (!from.buildsTools() || built.containsKey(name)) {
        throw lack.failure();
      }
      built.put(
          name,
          elsewhere.test(name)
              ? fromElsewhere(user, name, installer, Optional.empty())
              : build(
                  user,
                  name,
                  new PackagePlan(
                      sdist(lack.tool(), from, limits).orElseThrow(lack::failure),
                      Optional.empty(),
                      installer)));
    }
  }

  /// A tool to build, and the error if that is not possible.
  private record Lack(Requirement tool, AsamanException failure) {}

  /// The tool that a resolution may have failed for.
  private static Optional<Requirement> lacking(
      Problem problem, InstallerConfig installer, Predicate<ProjectName> elsewhere) {
    if (!(problem instanceof Problem.Unresolved unresolved) || unresolved.unreached()) {
      return Optional.empty();
    }
    return installer.nonIndexSources().keySet().stream()
        .filter(name -> UvError.mentionsProject(unresolved, name))
        .filter(elsewhere)
        .findFirst()
        .map(name -> Requirement.parse(name.value()))
        .or(() -> UvError.findRequirementWithoutWheel(unresolved));
  }

  /// The tools of a lock, with a wheel for each that it pins as source.
  ResolvedBuildRequirements locked(
      SourcePackage user,
      ResolvedBuildRequirements tools,
      PinFile file,
      BuildLock lock,
      InstallerConfig installer) {
    List<PinnedBuildRequirement> pins =
        tools.pins().stream()
            .map(pin -> locked(user, pin, new LockedTool(file, lock, pin.release()), installer))
            .toList();
    return new ResolvedBuildRequirements(tools.requirements(), pins, tools.cutoff(), tools.undatedProjects());
  }

  private PinnedBuildRequirement locked(
      SourcePackage user, PinnedBuildRequirement pin, LockedTool pins, InstallerConfig installer) {
    ProjectName name = pin.name();
    LockedRequirement tool = pins.lock().requirement(pin.release());
    if (installer.nonIndexSources().containsKey(name)
        && !isCopy(name, installer, line -> isListed(line, pins))) {
      PinnedBuildRequirement own = fromElsewhere(user, name, installer, Optional.of(pins)).toPin();
      if (!own.version().equals(pin.version())) {
        throw pins.stale();
      }
      return own;
    }
    if (!tool.isSource()
        && installer.needsSourceBuild(pin.release(), user.installer(), pins.lock().fromSource())) {
      throw pins.stale();
    }
    // With --build-deps=source, the chain builds it.
    if (!tool.isSource() || fromSource) {
      return pin;
    }
    DistributionFile sdist = tool.files().stream().findFirst().orElseThrow(pins::stale);
    SdistRequest wanted =
        new SdistRequest.ForBuild(
            pin.release(), pin.hashes(), installer.config(), Optional.of(sdist));
    listedTools.require(sources.get(wanted).pinnedAs(pins.file(), sdist));
    // Without an entry, the tool's own tools would be resolved as of a date that the lock chooses.
    if (pins.entry().isEmpty()
        && pins.file().strict()
        && pins.file().kind() == PinFile.Kind.REQUIREMENTS_LOCK) {
      throw AsamanException.staleLock(
          pins.file(), "it does not pin the build of the tool " + pin.release().subject());
    }
    return build(user, name, new PackagePlan(wanted, pins.entry(), installer)).toPin();
  }

  /// A lock gives an archive an upload time if the index listed its hash. The index must confirm
  /// that for the user's own file.
  private boolean isListed(RequirementLine line, LockedTool pins) {
    Optional<DistributionFile> dated =
        pins.lock().requested().stream()
            .filter(one -> one.meets(line))
            .map(LockedPackage::sdist)
            .filter(file -> file.uploadTime().isPresent())
            .findFirst();
    dated.ifPresent(file -> {
      SourcePackage own = sources.get(new SdistRequest.Line(line, Config.NONE, dated));
      listedSdists.require(own.pinnedAs(pins.file(), file));
    });
    return dated.isPresent();
  }

  /// What a lock says of one tool.
  private record LockedTool(PinFile file, BuildLock lock, Release tool) {
    Optional<PinSource.Locked> entry() {
      return Optional.ofNullable(lock.packages().get(tool))
          .map(one -> new PinSource.Locked(file, lock, one));
    }

    AsamanException stale() {
      return AsamanException.staleLock(
          file, "its build tool " + tool.subject() + " is not the one that your project names");
    }
  }

  /// A dependency from git may name other sources for its own build tools.
  private InstallerConfig withSources(SourcePackage user, InstallerConfig installer) {
    return user.isCommit()
        ? installer.withSourcesOf(new NativeDependencyScanner(user, sources.store()).readPyproject())
        : installer;
  }

  private boolean isElsewhere(ProjectName name, InstallerConfig installer) {
    return installer.nonIndexSources().containsKey(name)
        && !isCopy(
            name,
            installer,
            line ->
                sources
                    .uploadTime(
                        sources.get(
                            new SdistRequest.Line(line, installer.config(), Optional.empty())))
                    .isPresent());
  }

  /// Whether the project names an archive that the index has too. Then both are the same project.
  private static boolean isCopy(
      ProjectName name, InstallerConfig installer, Predicate<RequirementLine> isListed) {
    return installer
        .findRequirement(name)
        .filter(line -> line.target().fileName().filter(ArchiveExtensions::isSdist).isPresent())
        .filter(isListed)
        .isPresent();
  }

  private BuildToolWheel fromElsewhere(
      SourcePackage user, ProjectName name, InstallerConfig installer, Optional<LockedTool> pins) {
    InstallerConfig.Place place = Objects.requireNonNull(installer.nonIndexSources().get(name));
    if (place.folder().isPresent()) {
      Path folder = place.folder().get();
      listener.onEvent(new ProgressEvent.UncacheableRun());
      return build(user, name, folder, () -> builder.build(folder, installer));
    }
    RequirementLine line =
        installer
            .findRequirement(name)
            .filter(one -> !(one.target() instanceof RequirementTarget.Named))
            .orElseThrow(() ->
                BuildRequirementResolver.resolutionError(
                    user.subject(),
                    place.namedBy()
                        + " says that "
                        + name
                        + " is not from an index, and this run has no source of it",
                    "pin its commit or archive among the dependencies that you build, or name its folder in [tool.uv.sources]"));
    if (line.target().fileName().filter(ArchiveExtensions::isWheel).isPresent()) {
      return take(
          new PublishedWheelPlan(
              line,
              pins.flatMap(locked -> locked.lock().published(line)),
              pins.map(LockedTool::file)));
    }
    Optional<PinSource.Locked> entry = pins.flatMap(locked -> locked.entry());
    return build(
        user,
        name,
        new PackagePlan(
            new SdistRequest.Line(line, installer.config(), entry.map(one -> one.entry().sdist())),
            entry,
            installer));
  }

  private BuildToolWheel take(PublishedWheelPlan wanted) {
    DistributionFile file =
        new PublishedWheelDownloader(sources, listedSdists, interpreter, listener).fetch(wanted);
    WheelName name = WheelName.parse(file.filename());
    BuildToolWheel tool =
        new BuildToolWheel(
            name.name(),
            name.version(),
            file.filename(),
            file.content().orElseThrow(),
            BuildToolWheel.Origin.ALLOWED);
    byPin.put(tool.toPin(), new Tool(tool, Optional.empty()));
    return tool;
  }

  /// The sdist that the project pins if that fits, or else the newest that the date allows.
  private Optional<SdistRequest> sdist(Requirement tool, Choice from, BuildToolConstraints limits) {
    Config config = from.installer().config();
    SpecifierSet allowed =
        limits
            .constraintsFor(tool.name())
            .map(one -> one.requirement().specifier())
            .reduce(tool.specifier(), SpecifierSet::and);
    List<Hash> hashes = limits.constraintsFor(tool.name()).flatMap(one -> one.hashes().stream()).toList();
    Optional<SdistRequest> pinned =
        from.installer()
            .findRequirement(tool.name())
            .filter(line ->
                hashes.isEmpty()
                    && line.target() instanceof RequirementTarget.Named(Requirement named)
                    && named.specifier().pin().filter(allowed::contains).isPresent())
            .map(line -> new SdistRequest.Line(line, config, Optional.empty()));
    Cooldown cooldown = limits.settings().cooldown(tool.name());
    return pinned.or(() ->
        from.choices().all().stream()
            .flatMap(moment ->
                new SdistFinder(buildIndex)
                        .newest(
                            tool.name(),
                            allowed,
                            Version.parse(interpreter.version()),
                            moment.applyCooldown(cooldown, Instant.now()).instant())
                        .stream())
            .findFirst()
            .map(found ->
                new SdistRequest.ForBuild(
                    new Release(tool.name(), found.version()),
                    hashes,
                    config,
                    Optional.of(found.file()))));
  }

  private BuildToolWheel build(SourcePackage user, ProjectName name, PackagePlan plan) {
    return build(
        user, name, List.of(plan.wanted(), plan.settings(name)), () -> builder.build(plan));
  }

  /// Builds one tool at a time, so that two tools never wait for each other.
  private synchronized BuildToolWheel build(
      SourcePackage user, ProjectName name, Object source, ValueOrProblem.Step<BuiltWheel> maker) {
    if (open.contains(name.value()) || open.size() == DEEPEST) {
      throw BuildRequirementResolver.resolutionError(
          user.subject(),
          "these tools need each other to be built: " + String.join(", ", open) + ", " + name,
          "let one of them be a wheel of your index");
    }
    ValueOrProblem<BuildToolWheel> result = bySource.get(source);
    if (result == null) {
      open.addLast(name.value());
      try {
        result = ValueOrProblem.of(name.value(), _ -> {}, () -> keep(maker.run(), name));
        bySource.put(source, result);
      } catch (InterruptedException _) {
        throw ParallelTasks.cancelled("interrupted while building " + name);
      } finally {
        open.removeLast();
      }
    }
    result
        .problem()
        .ifPresent(problem -> {
          throw new AsamanException(new Problem.ForBuild(name.value(), problem));
        });
    return result.value().orElseThrow();
  }

  private BuildToolWheel keep(BuiltWheel wheel, ProjectName name) {
    if (!wheel.source().name().equals(name)) {
      throw AsamanException.badFile(
          wheel.subject(), "is not the source of " + name, "correct [tool.uv.sources]");
    }
    listener.onEvent(new ProgressEvent.Waiting(wheel.subject()));
    listener.onEvent(
        new ProgressEvent.VerboseMessage("the build tool " + wheel.release().subject() + " is built from source"));
    BuildToolWheel tool = asTool(wheel);
    byPin.put(
        tool.toPin(),
        new Tool(tool, Optional.of(wheel.source()).filter(source -> !source.isFolder())));
    return tool;
  }

  public static BuildToolWheel asTool(BuiltWheel wheel) {
    return new BuildToolWheel(
        wheel.source().name(),
        wheel.source().version(),
        wheel.plain().fileName(),
        wheel.plain().wheel(),
        BuildToolWheel.Origin.SOURCE);
  }
}
