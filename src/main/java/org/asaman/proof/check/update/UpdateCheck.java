package org.asaman.proof.check.update;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.check.repository.DeclaredSourceRepository;
import org.asaman.proof.check.repository.GitRepositoryCheck;
import org.asaman.proof.check.repository.ReleaseRepositoryFinder;
import org.asaman.proof.check.repository.RepositoryClaims;
import org.asaman.proof.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.proof.check.tripwire.Tripwire;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.proof.result.GitRepositoryCheckResult.SourceRevision;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.UpdateDescription;
import org.asaman.proof.result.VerificationErrorClassification;
import org.asaman.proof.result.VerificationFinding;

/// Decides which findings stop a package update, for `asaman sync` and for `asaman verify --since`.
///
/// Many honest releases differ from their commit, so a difference counts only if it reaches the
/// wheel and the previous release did not have it.
public final class UpdateCheck {
  private static final int MAX_CONCURRENT_UPDATES = 3;

  private final Resources resources;

  /// The services and settings that all parts of the check share.
  ///
  /// @param repositories supplies the repository check, or throws a [MachineSetupException] if git
  ///   cannot run here
  /// @param builders supplies a builder for each Python; none if this run does not build
  public record Resources(
      PublishedDistributionFetcher fetcher,
      Supplier<GitRepositoryCheck> repositories,
      Supplier<List<PublishedWheelRebuilder>> builders,
      ProjectConfig config,
      GitRepositoryConfig repositoryConfig) {
    DiskCacheStore store() {
      return fetcher.store();
    }

    ReleaseRepositoryFinder claimReader() {
      return new ReleaseRepositoryFinder(
          fetcher.index(), store(), new GitHostAllowlist(repositoryConfig.hosts()));
    }

    /// Returns the repository that the user's settings name for a package, if any.
    RepositoryClaims findConfigured(ProjectName name) {
      return RepositoryClaims.of(
          Optional.ofNullable(repositoryConfig.repositories().get(name)).stream()
              .map(url ->
                  new DeclaredSourceRepository(
                      GitRemote.fromUser(url), RepositoryUrlSource.SETTINGS))
              .toList());
    }
  }

  private record SourceAndRepositories(DistributionFile source, RepositoryClaims repositories) {}

  public UpdateCheck(Resources resources) {
    this.resources = resources;
  }

  /// Returns one result for each release. The keys have no local version label, such as `+cpu`.
  public Map<Release, UpdateCheckResult> run(List<PackageUpdate> updates, ProgressListener listener)
      throws InterruptedException {
    SortedMap<Release, List<PackageUpdate>> wheelsByRelease =
        updates.stream()
            .collect(
                Collectors.groupingBy(
                    update -> update.release().withoutLocal(), TreeMap::new, Collectors.toList()));
    Iterator<UpdateCheckResult> results =
        ParallelTasks.map(
                MAX_CONCURRENT_UPDATES,
                List.copyOf(wheelsByRelease.values()),
                wheels -> checkRelease(wheels, listener))
            .iterator();
    Map<Release, UpdateCheckResult> byRelease = new TreeMap<>();
    wheelsByRelease.keySet().forEach(release -> byRelease.put(release, results.next()));
    return byRelease;
  }

  private UpdateCheckResult checkRelease(List<PackageUpdate> wheels, ProgressListener listener)
      throws InterruptedException {
    String subject = wheels.getFirst().release().displayName();
    listener.onEvent(new ProgressEvent.Phase(subject, "compare"));
    Map<SourceAndRepositories, CommitComparison> comparisons = new HashMap<>();
    List<UpdateCheckResult> results = new ArrayList<>();
    for (PackageUpdate wheel : wheels) {
      results.add(check(wheel, comparisons));
    }
    listener.onEvent(new ProgressEvent.Waiting(subject));
    return results.stream().reduce(UpdateCheckResult::merge).orElseThrow();
  }

  /// @param comparisons the comparisons of the release's sdist, which its wheels share
  private UpdateCheckResult check(
      PackageUpdate update, Map<SourceAndRepositories, CommitComparison> comparisons)
      throws InterruptedException {
    try {
      return compare(update, comparisons);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      // One broken file must not end the review of the other updates.
      Problem problem = VerificationErrorClassification.toReleaseProblem(update.release(), e);
      if (!update.isForReview() || problem.isTransient()) {
        throw e;
      }
      return UpdateCheckResult.ofUnread(
              update.history().replaced().map(old -> old.release().version()))
          .withChanges(
              GitRepositoryCheckResult.ofEarlyFailure(
                  ProblemReason.UNREADABLE, ProblemFormatter.oneLine(problem)));
    }
  }

  private UpdateCheckResult compare(
      PackageUpdate update, Map<SourceAndRepositories, CommitComparison> comparisons)
      throws InterruptedException {
    try (PreviousRelease previous = new PreviousRelease(update, resources);
        SdistOrWheelWithGitBlobIds wheel =
            SdistOrWheelWithGitBlobIds.read(update.fileName(), update.wheel(), resources.store())) {
      Tripwire tripwire =
          new Tripwire(update.release(), wheel.toInstalledLayout(update.name().release()));
      Digest source;
      try {
        source = resources.fetcher().findOrDownload(update.name().name(), update.source());
      } catch (AsamanException e) {
        e.rethrowIfTransient();
        return createUnreadableResult(update, wheel.files(), tripwire, previous, e.problem());
      }
      RepositorySelector.Selection selection =
          new RepositorySelector(update, previous, resources).select(wheel);
      SourceAndRepositories key =
          new SourceAndRepositories(update.source(), selection.candidates());
      if (!comparisons.containsKey(key)) {
        comparisons.put(
            key,
            CommitComparison.of(
                resources.repositories(),
                resources.fetcher(),
                update.release(),
                update.source(),
                selection.candidates()));
      }
      Optional<UncommittedFileFinder> finder =
          Optional.of(wheel)
              .filter(SdistOrWheelWithGitBlobIds::isWheel)
              .map(files -> new UncommittedFileFinder(update, files, previous, resources));
      CommitFindings found =
          CommitFindings.ofBestCommit(
              update,
              selection,
              Objects.requireNonNull(comparisons.get(key)),
              previous,
              commit ->
                  finder.isPresent()
                      ? finder.get().find(commit)
                      : findInUnbuiltSdist(update, wheel.files(), commit, previous));
      CommitComparison comparison = found.repository().current();
      List<VerificationFinding> files = found.files();
      List<VerificationFinding> startupFiles = findStartupFiles(update, wheel.files(), previous);
      Set<String> reportedPaths =
          startupFiles.stream().map(VerificationFinding::path).collect(Collectors.toSet());
      GitRepositoryCheckResult changes =
          comparison
              .result()
              .withProblems(found.problems())
              .withFindings(startupFiles)
              .withAddedFindings(findNewBehavior(update, tripwire, source, previous))
              .withAddedFindings(update.hiddenRequirements().find(update, resources.fetcher()))
              .withAddedFindings(
                  files.stream()
                      .filter(finding -> !reportedPaths.contains(finding.path()))
                      .toList());
      Optional<RepositoryProblem> obstacle = found.repository().findObstacle();
      if (update.quickFindings().isPresent()) {
        changes =
            new QuickFindingFilter(update, wheel.files(), previous, finder.orElseThrow())
                .addTo(changes, /* isCompared= */ obstacle.isEmpty());
      }
      return new UpdateCheckResult(
          previous.version(),
          changes,
          obstacle,
          comparison.differences().stream().anyMatch(ComparisonResult::hasDifferences),
          finder.isPresent()
              ? finder.get().findPatterns(files)
              : new RegeneratedFileFinder(
                      wheel.files(), new InheritedFiles(update, previous, resources))
                  .findPatterns(files),
          update.quickFindings().isPresent(),
          new UpdateDescriber(update, wheel, tripwire, previous, resources)
              .describe(changes, comparison));
    }
  }

  /// Returns the new differences between an sdist and its commit. Nothing shows which files its
  /// build reads, so every one counts.
  private List<VerificationFinding> findInUnbuiltSdist(
      PackageUpdate update, FileTree sdist, CommitComparison comparison, PreviousRelease previous) {
    InheritedFiles inherited = new InheritedFiles(update, previous, resources);
    return SuspiciousFileExcerptLoader.attachExcerptsFromArchive(
        comparison.differences().stream()
            .flatMap(differences -> differences.unexplainedFiles().findings().values().stream())
            .filter(finding ->
                !update.history().trustsOldSdist()
                    || (!inherited.hasSourceFile(sdist, finding)
                        && !inherited.hasVersionFile(sdist, finding.path())))
            .toList(),
        sdist);
  }

  /// Stops an update whose source cannot be downloaded, as after its release was deleted. The
  /// result keeps the previous release's repository for the next update.
  private UpdateCheckResult createUnreadableResult(
      PackageUpdate update,
      FileTree wheel,
      Tripwire tripwire,
      PreviousRelease previous,
      Problem cause)
      throws InterruptedException {
    RepositoryProblem problem =
        new RepositoryProblem(ProblemReason.UNREADABLE, ProblemFormatter.oneLine(cause));
    GitRepositoryCheckResult changes =
        new GitRepositoryCheckResult(
            previous
                .version()
                .flatMap(_ -> previous.repositories())
                .flatMap(claims -> claims.remotes().stream().findFirst())
                .map(remote ->
                    SourceRevision.of(remote.toString(), RepositoryUrlSource.EARLIER_RELEASE)),
            List.of(problem),
            findStartupFiles(update, wheel, previous),
            List.of(),
            Optional.of(
                new GitRepositoryCheckResult.ComparedFile(
                    update.source().filename(), update.source().sha256().orElse(""))));
    return new UpdateCheckResult(
        previous.version(),
        changes
            .withAddedFindings(tripwire.findStops(previous::toTripwireBaseline))
            .withAddedFindings(update.hiddenRequirements().find(update, resources.fetcher())),
        Optional.of(problem),
        /* sourceDiffers= */ true,
        List.of(),
        /* coversQuickCheck= */ false,
        UpdateDescription.ofUnread(update.history().replaced().isEmpty()));
  }

  /// Returns the tripwire's stops, apart from those that the user's own patches cause.
  private List<VerificationFinding> findNewBehavior(
      PackageUpdate update, Tripwire tripwire, Digest source, PreviousRelease previous) {
    List<VerificationFinding> stops = tripwire.findStops(previous::toTripwireBaseline);
    if (stops.isEmpty() || update.build().patchedFiles().isEmpty()) {
      return stops;
    }
    try (SdistOrWheelWithGitBlobIds sdist =
        SdistOrWheelWithGitBlobIds.read(
            update.source().filename(),
            resources.store().verifiedPath(source),
            resources.store())) {
      return tripwire.findStopsWithoutPatches(
          previous::toTripwireBaseline, sdist.files(), update.build().patchedFiles());
    }
  }

  /// Returns the new files that run when Python starts. Files are compared by content and not by
  /// name, because setuptools puts the version into the names of some `.pth` files.
  private static List<VerificationFinding> findStartupFiles(
      PackageUpdate update, FileTree wheel, PreviousRelease previous) {
    return SuspiciousFileExcerptLoader.attachExcerptsFromArchive(
        RiskyWheelCapabilities.findStartupFiles(wheel).entrySet().stream()
            .filter(entry ->
                previous.openWheel().stream()
                    .noneMatch(old ->
                        RiskyWheelCapabilities.findStartupFiles(old.files())
                            .containsValue(entry.getValue())))
            .filter(entry ->
                !update
                    .build()
                    .patchedFiles()
                    .containsValue(wheel.fingerprint(entry.getKey()).sha256()))
            .map(entry ->
                RiskyPackageUpdateDetector.createFinding(
                    update.release(), entry.getKey(), entry.getValue()))
            .toList(),
        wheel);
  }
}
