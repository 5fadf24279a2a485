package org.asaman.check.update;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.input.IndexChange;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.repository.DeclaredSourceRepository;
import org.asaman.check.repository.GitRepositoryCheck;
import org.asaman.check.repository.ReleaseRepositoryFinder;
import org.asaman.check.repository.RepositoryClaims;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.tripwire.Tripwire;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.UpdateIdentity;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRemote;
import org.asaman.host.python.PythonInterpreter;

/// Checks package updates, for `asaman review`, `asaman sync` and `asaman verify --since`.
///
/// It finds each update's commit. [UpdateEvidence] then collects the facts on each file, and the
/// gate gives the verdicts later. The commands differ only in their input: the builders in
/// [Resources], and the package's history and other files in each [PackageUpdate].
public final class UpdateCheck {
  private static final int MAX_CONCURRENT_UPDATES = 3;

  private final Resources resources;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_UPDATES);

  /// The services and settings that all parts of the check share.
  ///
  /// @param repositories supplies the repository check, or throws a [MachineSetupException] if git
  ///   cannot run here
  /// @param builders supplies a builder for each Python; none if this run does not build
  /// @param pythons supplies the installed Pythons, which compile a module to compare its bytecode
  public record Resources(
      PublishedDistributionFetcher fetcher,
      Supplier<GitRepositoryCheck> repositories,
      Supplier<List<SourceBuilder>> builders,
      Supplier<List<PythonInterpreter>> pythons,
      GitRepositoryConfig repositoryConfig) {
    DiskCacheStore store() {
      return fetcher.store();
    }

    /// Whether this run can build wheels. This may search for a Python interpreter, so callers test
    /// cheaper conditions first.
    boolean canBuild() {
      return !builders.get().isEmpty();
    }

    ReleaseRepositoryFinder claimReader() {
      return new ReleaseRepositoryFinder(
          fetcher.index(), store(), new GitHostAllowlist(repositoryConfig.hosts()));
    }

    /// Returns the repository that the user has configured for a package, if any.
    RepositoryClaims findConfigured(ProjectName name) {
      return RepositoryClaims.of(
          Optional.ofNullable(repositoryConfig.repositories().get(name)).stream()
              .map(url ->
                  new DeclaredSourceRepository(
                      GitRemote.fromUser(url), RepositoryUrlSource.SETTINGS))
              .toList());
    }
  }

  public UpdateCheck(Resources resources) {
    this.resources = resources;
  }

  /// Returns one result for each release. The keys have no local version label, such as `+cpu`.
  ///
  /// @param onResult receives each result as soon as it is known, on any thread
  public Map<Release, UpdateCheckResult> run(
      List<PackageUpdate> updates,
      ProgressListener listener,
      BiConsumer<Release, UpdateCheckResult> onResult)
      throws InterruptedException {
    SortedMap<Release, List<PackageUpdate>> wheelsByRelease =
        updates.stream()
            .collect(
                Collectors.groupingBy(
                    update -> update.release().withoutLocal(), TreeMap::new, Collectors.toList()));
    Iterator<UpdateCheckResult> results =
        ParallelTasks.map(
                MAX_CONCURRENT_UPDATES,
                List.copyOf(wheelsByRelease.entrySet()),
                entry -> {
                  try (ReleaseArchives archives = open(entry.getKey().name())) {
                    UpdateCheckResult result = checkRelease(entry.getValue(), archives, listener);
                    onResult.accept(entry.getKey(), result);
                    return result;
                  }
                })
            .iterator();
    Map<Release, UpdateCheckResult> byRelease = new TreeMap<>();
    wheelsByRelease.keySet().forEach(release -> byRelease.put(release, results.next()));
    return byRelease;
  }

  /// Prepares to read the files and repositories of one release, and of the one that it replaces.
  public ReleaseArchives open(ProjectName name) {
    return new ReleaseArchives(name, resources);
  }

  /// Checks the wheels of one release. Waits while too many other releases are being checked.
  public UpdateCheckResult checkRelease(
      List<PackageUpdate> wheels, ReleaseArchives archives, ProgressListener listener)
      throws InterruptedException {
    String subject = wheels.getFirst().release().displayName();
    List<UpdateCheckResult> results = new ArrayList<>();
    Supplier<UpdateIdentity> lockedRelease =
        new Lazy<>(() -> LockedReleaseHasher.hash(wheels, resources.fetcher().index()));
    NewPinEvidence pin = new NewPinEvidence(wheels, resources.fetcher().index());
    permits.acquire();
    try {
      listener.onEvent(new ProgressEvent.Phase(subject, "compare"));
      for (PackageUpdate wheel : wheels) {
        results.add(check(wheel, archives, lockedRelease, pin));
        archives.files().closeSurplusWheels();
      }
    } finally {
      permits.release();
    }
    listener.onEvent(new ProgressEvent.Waiting(subject));
    UpdateCheckResult result = results.stream().reduce(UpdateCheckResult::merge).orElseThrow();
    result = result.withFiles(EvidenceRounds.markBesideMachineCode(result.files()));
    for (Observation aspect : pin.collect(result)) {
      result = result.with(aspect);
    }
    return result;
  }

  private UpdateCheckResult check(
      PackageUpdate update,
      ReleaseArchives archives,
      Supplier<UpdateIdentity> lockedRelease,
      NewPinEvidence pin)
      throws InterruptedException {
    try {
      return compare(update, archives, lockedRelease, pin);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      // One broken file must not end the check of the other updates.
      Problem problem = VerificationErrorClassification.toReleaseProblem(update.release(), e);
      if (problem.isTransient()) {
        throw e;
      }
      return UpdateCheckResult.ofUnread(
              update.history().replaced().map(old -> old.release().version()))
          .with(
              Observation.of(
                  new RepositoryProblem(
                      ProblemReason.UNREADABLE, ProblemFormatter.oneLine(problem)),
                  Set.of(Fact.CHECK_FAILED)));
    }
  }

  private UpdateCheckResult compare(
      PackageUpdate update,
      ReleaseArchives archives,
      Supplier<UpdateIdentity> lockedRelease,
      NewPinEvidence pin)
      throws InterruptedException {
    PreviousRelease previous = new PreviousRelease(update, archives);
    SdistOrWheelWithGitBlobIds wheel = archives.files().open(update.fileName(), update.wheel());
    RepositoryChanges repository = findCommit(update, wheel, previous, archives);
    ReleaseSource source =
        new ReleaseSource(
            update.release(),
            Optional.of(repository.current()),
            Optional.of(update.source())
                .filter(file ->
                    !file.isWheel()
                        && (!update.ignoresSdist()
                            || repository.current().differences().isPresent())),
            Pattern.quote(previous.version().orElse(update.release().version()).toString()),
            archives);
    FileTracer tracer = source.trace(wheel, update.origin() == PackageUpdate.WheelOrigin.BUILT);
    FileTree installed = tracer.listRunnableFiles();
    Tripwire tripwire =
        new Tripwire(
            update.release(),
            installed,
            () -> previous.toTripwireBaseline(installed),
            path -> previous.hasSameFile(installed, path),
            resources.store().facts());
    EvidenceRounds rounds =
        new EvidenceRounds(
            new UpdateEvidence(
                update,
                tracer,
                previous,
                tripwire.findUnreadableModules(),
                !source.hasCommit() || repository.isConfirmed()));
    List<Observation> facts = new ArrayList<>(rounds.collect());
    Predicate<String> isCommitted = rounds.findCommittedFiles(facts)::contains;
    facts.addAll(describeNewBehavior(update, tripwire, tracer, isCommitted));

    pin.search(tripwire);
    List<Observation> release = new ArrayList<>(repository.collect());
    release.addAll(
        new ReleaseEvidence(update, source, previous)
            .collect(EvidenceRounds.needsAttestations(facts)));
    if (repository.outage().isEmpty()) {
      // A failure to fetch the old release's commit must not pass for a release without a commit.
      archives
          .listUnanswered()
          .forEach(
              problem -> release.add(Observation.of(problem, Set.of(Fact.HOST_DID_NOT_ANSWER))));
    }
    FileExcerpts excerpts = new FileExcerpts(update, tracer);
    GitRepositoryCheckResult comparison =
        repository
            .current()
            .result()
            .withProblems(List.of())
            .withFindings(excerpts.listNotes(facts));
    return new UpdateCheckResult(
        previous.version(),
        comparison,
        repository.findObstacle(),
        excerpts.attachTo(facts),
        release,
        repository.isSourceUnread()
            || source.differences().stream().anyMatch(ComparisonResult::hasDifferences),
        /* coversQuickCheck= */ false,
        new UpdateDescriber(update, tracer, tripwire, previous, facts)
            .describe(comparison, repository, tripwire.findCallsOfTests(isCommitted)),
        Optional.of(lockedRelease.get()));
  }

  /// Chooses the repository, and finds the commit there that fits the release best.
  private RepositoryChanges findCommit(
      PackageUpdate update,
      SdistOrWheelWithGitBlobIds wheel,
      PreviousRelease previous,
      ReleaseArchives archives)
      throws InterruptedException {
    try {
      Digest _ = archives.download(update.source());
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return RepositoryChanges.ofUnreadable(update, previous, archives, e.problem());
    }
    RepositorySelector.Selection selection =
        new RepositorySelector(update, previous, archives)
            .select(wheel, () -> archives.open(update.source()));
    if (selection.move().isPresent()) {
      RepositoryChanges moved = compareIn(update, selection.move().get(), previous, archives);
      if (moved.continuesProject()) {
        return moved;
      }
    }
    return compareIn(update, selection, previous, archives);
  }

  private static RepositoryChanges compareIn(
      PackageUpdate update,
      RepositorySelector.Selection selection,
      PreviousRelease previous,
      ReleaseArchives archives)
      throws InterruptedException {
    CommitComparison comparison =
        archives.compareWithCommit(
            update.release(), update.source(), selection.candidates(), previous.toBaseline());
    return new RepositoryChanges(
        selection, comparison, previous, update.history().reachedHosts(), comparison.findOutage());
  }

  /// Returns an observation for each dangerous new behavior that [Tripwire] finds, unless the
  /// user's patches cause it. These are not merged with the file's other facts, because the user
  /// must accept each such finding separately.
  private static List<Observation> describeNewBehavior(
      PackageUpdate update, Tripwire tripwire, FileTracer tracer, Predicate<String> isCommitted) {
    List<VerificationFinding> stops = tripwire.findStops(isCommitted);
    if (!stops.isEmpty()
        && !update.build().patchedFiles().isEmpty()
        && tracer.source.sdist().isPresent()) {
      stops =
          tripwire.findStopsWithoutPatches(
              isCommitted,
              tracer.source.sdist().orElseThrow().archive.files(),
              update.build().patchedFiles());
    }
    return stops.stream()
        .map(stop ->
            Observation.ofFile(
                update.fileName(),
                tracer.installed.originalPath(stop.path()),
                Set.of(Fact.SETS_OFF_TRIPWIRE),
                stop))
        .toList();
  }

  /// Adds the fact that an update comes from another index than the old release.
  public static UpdateCheckResult addIndexChange(
      UpdateCheckResult result, Release release, IndexChange change) {
    RiskyWheelCapabilities.Ability move =
        new RiskyWheelCapabilities.Ability(
            ReasonCode.OTHER_INDEX.with(change.after()),
            "may be another project: it comes from %s, and the old release came from %s"
                .formatted(change.after(), change.before()));
    return result.with(Observation.of(move.toFinding(release), Set.of(Fact.CHANGES_INDEX)));
  }
}
