package org.asaman.check.update;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.update.RequirementGraph.Node;
import org.asaman.formats.applock.DirectDependencies;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.index.DistributionFile;

/// Finds the new packages in a lock file that the project does not require, directly or indirectly.
///
/// A resolver reads a release's published metadata, where an uploader can add a "hidden
/// requirement" that the installed wheel lacks. So this class follows only the requirements of
/// installed wheels, starting from the direct dependencies and the packages that the project
/// already had.
///
/// Some lock files do not say which dependencies are direct. A new package is then assumed to be
/// direct, unless a hidden requirement leads to it.
public final class HiddenRequirementFinder {
  public static final HiddenRequirementFinder NONE =
      new HiddenRequirementFinder(
          List.of(), Set.of(), new DirectDependencies(List.of(), Set.of(), true), List.of());

  /// A locked release that the project is about to install.
  ///
  /// @param file the locked sdist or published wheel; empty if an installer chooses among the files
  ///   that `line` allows
  /// @param wheel the local wheel file to read the requirements from; empty if the wheel is not on
  ///   this machine, or failed to build
  /// @param isKnown true if the project already uses the release, so that it is not checked
  public record Dependency(
      Release release,
      RequirementLine line,
      Optional<DistributionFile> file,
      Optional<Path> wheel,
      boolean isKnown) {
    ProjectName name() {
      return release.name();
    }
  }

  /// A requirement that only the published metadata of `parent` has.
  private record HiddenRequirement(Dependency parent, Node required) {}

  /// The result of analyzing the requirements in one lock file. It is computed once for all
  /// updates.
  ///
  /// @param unconfirmed the new packages that pass although no installed wheel requires them,
  ///   because they may be direct dependencies or may be required in a way that this class cannot
  ///   see
  /// @param unrequired the new packages that no direct dependency or previously used package
  ///   requires, even indirectly
  /// @param orphans the `unrequired` packages that not even a hidden requirement leads to
  private record Analysis(
      List<HiddenRequirement> hidden,
      List<ProjectName> unconfirmed,
      Set<ProjectName> unrequired,
      List<ProjectName> orphans) {}

  private final List<Dependency> dependencies;
  private final Set<ProjectName> previousNames;
  private final DirectDependencies direct;
  private final Supplier<RequirementGraph> graph;
  private Optional<Analysis> cachedAnalysis = Optional.empty();

  /// @param previousNames the packages that the project used before this lock file changed; empty
  ///   for a new project
  /// @param environments the environment marker values of each target Python and platform
  public HiddenRequirementFinder(
      List<Dependency> dependencies,
      Set<ProjectName> previousNames,
      DirectDependencies direct,
      List<Map<String, String>> environments) {
    this.dependencies = dependencies;
    this.previousNames = previousNames;
    this.direct = direct;
    this.graph = new Lazy<>(() -> new RequirementGraph(readWheels(dependencies), environments));
  }

  private static Map<ProjectName, List<Requirement>> readWheels(List<Dependency> dependencies) {
    return dependencies.stream()
        .collect(
            Collectors.groupingBy(
                Dependency::name,
                Collectors.flatMapping(
                    dependency ->
                        dependency.wheel().stream()
                            .flatMap(file ->
                                RequirementMetadataReader.readWheel(dependency.release(), file)),
                    Collectors.toList())));
  }

  /// Returns an observation for each finding of [#find].
  public List<Observation> collect(Release release, PublishedDistributionFetcher fetcher)
      throws InterruptedException {
    return find(release, fetcher).stream()
        .map(finding -> Observation.of(finding, Set.of(Fact.HAS_HIDDEN_REQUIREMENT)))
        .toList();
  }

  /// Returns the findings about unexpected dependencies for one updated release. A hidden
  /// requirement is reported for the release that declares it. If the project already uses that
  /// release, it is reported for the newly required package instead.
  List<VerificationFinding> find(Release release, PublishedDistributionFetcher fetcher)
      throws InterruptedException {
    Analysis analysis = analyzeOnce(fetcher);
    List<VerificationFinding> findings = new ArrayList<>();
    for (HiddenRequirement hidden : analysis.hidden()) {
      findAdded(hidden, analysis.unrequired())
          .forEach(name -> describe(release, hidden.parent(), name).ifPresent(findings::add));
    }
    for (ProjectName name : analysis.unconfirmed()) {
      if (hasDeletedFile(release, fetcher)) {
        findings.add(
            createFinding(
                release,
                name.value(),
                "may require " + name + " in a locked file that the index no longer lists"));
      }
    }
    if (analysis.orphans().contains(release.name())) {
      findings.add(
          createFinding(
              release,
              release.name().value(),
              "is in your lock file, but neither your project nor a wheel that it needs requires it"));
    }
    return findings.stream().distinct().toList();
  }

  private synchronized Analysis analyzeOnce(PublishedDistributionFetcher fetcher)
      throws InterruptedException {
    if (cachedAnalysis.isEmpty()) {
      cachedAnalysis = Optional.of(analyze(fetcher));
    }
    return cachedAnalysis.orElseThrow();
  }

  private Analysis analyze(PublishedDistributionFetcher fetcher) throws InterruptedException {
    Set<ProjectName> unrequired =
        dependencies.stream()
            .map(Dependency::name)
            .filter(name -> !previousNames.contains(name))
            .collect(Collectors.toCollection(TreeSet::new));
    if (!unrequired.isEmpty()) {
      unrequired.removeAll(graph.get().findRequired(roots(Stream.empty())));
    }
    if (unrequired.isEmpty()) {
      return new Analysis(List.of(), List.of(), Set.of(), List.of());
    }
    List<HiddenRequirement> hidden =
        ParallelTasks.mapIo(dependencies, parent -> readHidden(parent, fetcher)).stream()
            .flatMap(List::stream)
            .toList();
    Set<ProjectName> suspects =
        graph.get().findRequired(hidden.stream().map(HiddenRequirement::required));
    List<ProjectName> unconfirmed = new ArrayList<>(unrequired);
    unconfirmed.removeAll(suspects);
    List<ProjectName> presumedDirect =
        unconfirmed.stream().filter(direct.undetermined()::contains).toList();
    unrequired.removeAll(graph.get().findRequired(roots(presumedDirect.stream())));
    Stream<Node> possibleRoots =
        Stream.concat(
            roots(presumedDirect.stream()), hidden.stream().map(HiddenRequirement::required));
    List<ProjectName> orphans = findOrphans(unrequired, possibleRoots.toList(), fetcher);
    unconfirmed.removeAll(orphans);
    return new Analysis(hidden, unconfirmed, unrequired, orphans);
  }

  private Stream<Node> roots(Stream<ProjectName> moreNames) {
    return Stream.concat(
        direct.extrasByName().entrySet().stream()
            .flatMap(entry -> Node.of(entry.getKey(), entry.getValue())),
        Stream.concat(previousNames.stream(), moreNames).map(name -> new Node(name, "")));
  }

  private List<HiddenRequirement> readHidden(
      Dependency parent, PublishedDistributionFetcher fetcher) {
    if (!(parent.line().target() instanceof RequirementTarget.Named)
        || (parent.isKnown() && previousNames.isEmpty())) {
      return List.of();
    }
    List<DistributionFile> files = fetcher.index().listFiles(parent.release());
    // An uploader can add a wheel to a release that the project already uses.
    if (parent.isKnown() && !RequirementMetadataReader.mayHaveGainedWheel(files)) {
      return List.of();
    }
    RequirementMetadataReader reader = new RequirementMetadataReader(fetcher, parent.release());
    return graph
        .get()
        .findAdditions(
            reader.read(files.stream().filter(file -> file.isWheel() || !parent.isKnown())),
            parent.wheel().isPresent()
                ? graph.get().requirementsOf(parent.name())
                : readLocked(parent, fetcher))
        .map(required -> new HiddenRequirement(parent, required))
        .toList();
  }

  /// Reads from the index the requirements of a wheel that is not on this machine.
  private static List<Requirement> readLocked(
      Dependency dependency, PublishedDistributionFetcher fetcher) {
    List<DistributionFile> files = fetcher.index().listFiles(dependency.release());
    return dependency
        .file()
        .or(() ->
            files.stream()
                .filter(file -> file.isPermittedBy(dependency.line()))
                .min(RequirementMetadataReader.OLDEST_WHEEL_FIRST))
        .map(file ->
            new RequirementMetadataReader(fetcher, dependency.release()).readLocked(file, files))
        .orElse(List.of());
  }

  /// Returns the `unrequired` packages that a hidden requirement brings into the lock file. For
  /// `a[extra]`, that is `a` if it is unrequired, or else the packages that `a[extra]` requires.
  private Stream<ProjectName> findAdded(HiddenRequirement hidden, Set<ProjectName> unrequired) {
    ProjectName name = hidden.required().name();
    return unrequired.contains(name)
        ? Stream.of(name)
        : graph.get().findRequired(Stream.of(hidden.required())).stream()
            .filter(unrequired::contains)
            .sorted();
  }

  private static Optional<VerificationFinding> describe(
      Release release, Dependency parent, ProjectName added) {
    if (!release.name().equals(parent.isKnown() ? added : parent.name())) {
      return Optional.empty();
    }
    return Optional.of(
        parent.isKnown()
            ? createFinding(
                release,
                parent.release().toString(),
                "is required by the published metadata of "
                    + parent.release().displayName()
                    + ", but not by its wheel")
            : createFinding(
                release,
                added.value(),
                "requires " + added + " in its published metadata, but not in its wheel"));
  }

  /// Whether an updated package has a locked hash that the index does not list. The uploader may
  /// have deleted the file after the resolver read it.
  private boolean hasDeletedFile(Release release, PublishedDistributionFetcher fetcher) {
    return previousNames.contains(release.name())
        && dependencies.stream()
            .filter(dependency -> release.isBuildOf(dependency.release()))
            .anyMatch(dependency -> {
              List<DistributionFile> files =
                  fetcher.index().listFilesFromAllIndexes(release.name());
              return !PreviousRelease.areListed(dependency.line().hashes(), files)
                  || !PreviousRelease.areListed(dependency.line().wheelHashes(), files);
            });
  }

  /// Returns the `unrequired` packages that certainly no other package requires. Omits a package
  /// that could be required by a wheel of the project's own that asaman does not have, through an
  /// extra that the lock file does not list, or on another platform.
  private List<ProjectName> findOrphans(
      Set<ProjectName> unrequired, List<Node> roots, PublishedDistributionFetcher fetcher)
      throws InterruptedException {
    List<Dependency> absent =
        dependencies.stream().filter(dependency -> dependency.wheel().isEmpty()).toList();
    if (absent.stream().anyMatch(dependency -> dependency.file().isPresent())
        || findUnreachable(unrequired, graph.get(), roots).isEmpty()) {
      return List.of();
    }
    Map<ProjectName, List<Requirement>> requirements = new HashMap<>(graph.get().requirements());
    Iterator<List<Requirement>> published =
        ParallelTasks.mapIo(absent, dependency -> readLocked(dependency, fetcher)).iterator();
    for (Dependency dependency : absent) {
      requirements.merge(
          dependency.name(),
          published.next(),
          (first, second) -> Stream.concat(first.stream(), second.stream()).toList());
    }
    return findUnreachable(
        unrequired, new RequirementGraph(requirements, graph.get().environments()), roots);
  }

  private List<ProjectName> findUnreachable(
      Set<ProjectName> names, RequirementGraph known, List<Node> roots) {
    RequirementGraph widened = known.withCommonEnvironments();
    Set<ProjectName> required =
        direct.knowsAllExtras()
            ? widened.findRequired(roots.stream())
            : widened.findRequiredWithAllExtras(roots.stream());
    return names.stream().filter(name -> !required.contains(name)).toList();
  }

  private static VerificationFinding createFinding(
      Release release, String other, String description) {
    return new RiskyWheelCapabilities.Ability(ReasonCode.DEPENDENCY.with(other), description)
        .toFinding(release);
  }
}
