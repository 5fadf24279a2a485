package org.asaman.engine.lock.file;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.config.PackageDefaults;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.sbom.UpstreamProject;
import org.asaman.formats.wheel.WheelName;

/// All inputs of the builds of one requirements file, for one Python on one platform.
///
/// @param fromSource whether every build requirement has a package of its own, to be built from its
///   sdist
/// @param published the wheels that are taken as they are, because of `only-binary`
public record BuildLock(
    LockedInterpreter interpreter,
    boolean fromSource,
    SortedMap<Release, LockedPackage> packages,
    SortedMap<Release, LockedRequirement> requirements,
    Optional<PinnedToolchain> toolchain,
    List<DistributionFile> published) {
  /// A lock for the compilers of the system.
  public BuildLock(
      LockedInterpreter interpreter,
      boolean fromSource,
      SortedMap<Release, LockedPackage> packages,
      SortedMap<Release, LockedRequirement> requirements) {
    this(interpreter, fromSource, packages, requirements, Optional.empty(), List.of());
  }

  public BuildLock with(Optional<PinnedToolchain> other) {
    return new BuildLock(interpreter, fromSource, packages, requirements, other, published);
  }

  public BuildLock withPublished(List<DistributionFile> wheels) {
    return new BuildLock(
        interpreter,
        fromSource,
        packages,
        requirements,
        toolchain,
        wheels.stream()
            .distinct()
            .sorted(Comparator.comparing(DistributionFile::filename))
            .toList());
  }

  /// The same without the packages that are neither wanted nor needed to build others.
  public BuildLock only(Collection<Release> wanted) {
    SortedMap<Release, LockedPackage> kept = new TreeMap<>(packages);
    kept.keySet()
        .removeIf(release ->
            !wanted.contains(release)
                && !(requirements.containsKey(release)
                    && (fromSource || requirement(release).isSource())));
    return new BuildLock(interpreter, fromSource, kept, requirements, toolchain, published);
  }

  /// The published wheel that it pins for a line.
  public Optional<DistributionFile> published(RequirementLine line) {
    return published.stream()
        .filter(wheel ->
            !(line.target() instanceof RequirementTarget.Git)
                && line.target().fileName().map(wheel.filename()::equals).orElse(true)
                && line.project().flatMap(wheel::version).filter(line.target()::allows).isPresent())
        // A pin such as ==2 also allows 2+cpu, which another line may ask for.
        .min(
            Comparator.comparing(wheel ->
                line.project()
                    .flatMap(wheel::version)
                    .filter(version -> !version.equals(version.withoutLocal()))
                    .isPresent()));
  }

  public List<LockedPackage> requested() {
    return packages.values().stream().filter(LockedPackage::requested).toList();
  }

  public LockedRequirement requirement(Release release) {
    return Optional.ofNullable(requirements.get(release)).orElseThrow();
  }

  /// The projects that are taken as wheels in the chain, for this reason.
  public Set<ProjectName> binaries(BuildToolWheel.Origin why) {
    return requirements.values().stream()
        .filter(requirement -> requirement.binary().filter(why::equals).isPresent())
        .map(requirement -> requirement.release().name())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// What is installed to build a package.
  public List<PinnedBuildRequirement> pins(LockedPackage locked) {
    return locked.buildRequirements().stream()
        .map(release -> {
          boolean dated =
              !locked.undated().contains(release.name())
                  && !locked.installer().cooldownsByTool().containsKey(release.name());
          return requirement(release).pin(locked.asOf().filter(_ -> dated).map(ResolutionCutoff::instant));
        })
        .toList();
  }

  /// The files that may stand for a pin of this lock.
  public Optional<List<DistributionFile>> files(PinnedBuildRequirement pin) {
    return Optional.ofNullable(requirements.get(pin.release()))
        .map(requirement ->
            requirement.files().stream()
                .filter(file -> pin.hashes().containsAll(file.hashes()))
                .toList());
  }

  /// The one entry of a project's lock.
  public LockedPackage project() {
    return requested().getFirst();
  }

  /// What all its builds get, if it is hermetic.
  public Optional<PinnedToolchain> hermetic() {
    return toolchain.filter(pinned -> pinned.spec().isHermetic());
  }

  public HermeticBuildRules rules() {
    return toolchain.map(pinned -> pinned.spec().rules()).orElse(HermeticBuildRules.FIRST);
  }

  public PackageDefaults defaults() {
    return toolchain.map(PinnedToolchain::spec).orElse(ToolchainSpec.DEFAULT).defaults();
  }

  /// Says so if a lock that is not hermetic was made with another release of this Python.
  public Optional<String> otherPython(Interpreter used) {
    return Optional.of(
            "was made with Python %s, and this is %s: wheels with machine code may get other hashes; asaman lock --hermetic pins Python too"
                .formatted(interpreter.version(), used.version()))
        .filter(_ -> hermetic().isEmpty() && !interpreter.version().equals(used.version()));
  }

  /// Whether its entries hold with another toolchain. Hermetic pins fit only the shared packages
  /// that they were chosen for.
  public boolean holdsWith(Optional<PinnedToolchain> other) {
    return hermetic().equals(with(other).hermetic());
  }

  /// The minor version of its Python.
  public String python() {
    return interpreter.minor();
  }

  public PythonTarget target() {
    return interpreter.target();
  }

  /// The Python that runs its build tools.
  LockedInterpreter toolPython() {
    return hermetic().isEmpty()
        ? interpreter
        : LockedInterpreter.hermetic(new PythonTarget(python(), Platform.BUILD_HOST));
  }

  /// The releases that it builds or takes as published, without build tools.
  public SortedSet<Release> releases() {
    return Stream.concat(
            requested().stream().map(LockedPackage::release),
            published.stream()
                .flatMap(wheel -> WheelName.tryParse(wheel.filename()).stream())
                .map(WheelName::release))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public boolean isFor(Interpreter other) {
    return isFor(LockedInterpreter.of(other));
  }

  public boolean isFor(LockedInterpreter other) {
    return interpreters().anyMatch(other::fits);
  }

  /// Whether a wheel of this name can come from this lock.
  public boolean mayBuild(WheelName wheel) {
    return interpreters().anyMatch(python -> python.mayInstall(wheel));
  }

  /// Older locks that are not hermetic do not say that their Python was free-threaded. They list
  /// the build tools for both kinds.
  private Stream<LockedInterpreter> interpreters() {
    return Stream.of(
            interpreter,
            new LockedInterpreter(
                interpreter.implementation(),
                interpreter.version(),
                interpreter.platform(),
                /* freeThreaded= */ true))
        .limit(hermetic().isPresent() ? 1 : 2);
  }

  /// Whether it pins a Python package or a build tool of this name.
  public boolean hasProject(ProjectName name) {
    return packages.values().stream().anyMatch(entry -> entry.needsAnyOf(Set.of(name)))
        || published.stream().anyMatch(wheel -> wheel.version(name).isPresent());
  }

  /// Whether this name means one of its packages of conda-forge.
  public boolean hasCondaPackage(ProjectName name) {
    return Stream.concat(
            toolchain.stream().map(PinnedToolchain::packages),
            packages.values().stream().map(entry -> entry.pins().packages()))
        .flatMap(List::stream)
        .anyMatch(pin -> UpstreamProject.isMeant(name, pin.name()));
  }

  /// Whether another lock builds a package from the same inputs, down to those of its build tools.
  public boolean pinsAlike(Release release, BuildLock other) {
    for (Release next : withSourceTools(release)) {
      LockedPackage entry = packages.get(next);
      if (!Objects.equals(entry, other.packages.get(next))
          || (entry != null && !pins(entry).equals(other.pins(entry)))) {
        return false;
      }
    }
    return toolchain.equals(other.toolchain) && fromSource == other.fromSource;
  }

  /// What it pins for the bytes of a package's wheel. Verified files store a digest of this text,
  /// so it must never change.
  public String pinsText(Release release) {
    return List.of(
            toolchain.map(shared -> shared.spec().toString() + shared.packageLines()).orElse(python()),
            fromSource,
            withSourceTools(release).stream()
                .flatMap(one -> Stream.ofNullable(packages.get(one)))
                .map(entry ->
                    List.of(
                        entry.sdist().sha256().orElse(""),
                        entry.buildRequirements(),
                        entry.settings(),
                        entry.installer().lockLines(),
                        entry.crates().crates(),
                        entry.pins().packages(),
                        entry.pins().switches(),
                        entry.pins().wrapLines()))
                .toList())
        .toString();
  }

  /// A package, and the tools that are built for it.
  public SortedSet<Release> withSourceTools(Release release) {
    SortedSet<Release> seen = new TreeSet<>(Set.of(release));
    for (Deque<Release> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      Stream.ofNullable(packages.get(open.remove()))
          .flatMap(one -> one.buildRequirements().stream())
          .filter(tool -> (fromSource || requirement(tool).isSource()) && seen.add(tool))
          .forEach(open::add);
    }
    return seen;
  }
}
