package org.asaman.proof.verify;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.SdistCandidate;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.repository.RepositoryCheck;
import org.asaman.proof.check.source.CommitProof;
import org.asaman.proof.check.source.InstalledStrays;
import org.asaman.proof.check.source.SourceComparison;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.tree.WheelTree;

/// Chooses the file that stands for a release, and compares it with its commit: once file by file,
/// and for each wheel by a build.
final class SourceCheck {
  private final HostedWheels hosted;
  private final RepositoryCheck check;
  private final ProjectConfig config;

  /// Empty if the run builds nothing.
  private final List<PublishedWheelRebuilder> pythons;

  private final Map<RepositoryOutcome.Compared, ScreenedSource> done = new ConcurrentHashMap<>();

  /// What is left to check of one commit.
  private record Rest(InstalledStrays strays, Optional<CommitProof> proof) {}

  private record ScreenedSource(RepositoryOutcome outcome, Rest rest) {}

  SourceCheck(
      WheelBuildService service,
      WheelBuildService.RebuildSession builds,
      VerifyOptions options,
      ProgressListener listener) {
    hosted = new HostedWheels(service.store(), builds.index());
    check =
        new RepositoryCheck(
            service.store(),
            builds.index(),
            options.policy().config().repository(),
            service.environment(),
            listener);
    config =
        builds.inputs().stream()
            .map(InterpreterFilteredRequirements::config)
            .findFirst()
            .orElse(ProjectConfig.NONE);
    pythons =
        options.quick() || options.rebuild() == RebuildMode.NEVER ? List.of() : builds.rebuilders();
  }

  /// Compares the source distribution that the wheel must come from, or else the wheel.
  RepositoryOutcome ofWheel(Original wheel, VerificationResult result) throws InterruptedException {
    try {
      ScreenedSource source = screen(wheel.release(), hosted.sdistOrWheel(wheel));
      List<Finding> more = new ArrayList<>(installed(source.rest().strays(), wheel));
      if (source.rest().proof().isPresent()) {
        CommitProof proof = source.rest().proof().get();
        more.addAll(
            switch (result.outcome()) {
              case Screening _ -> List.of();
              case RebuildOutcome _ when result.has(Cause.FROM_COMMIT) ->
                  List.of(Finding.of(Rule.BROKEN_SDIST, proof.file()));
              case NotRun _ when !result.has(Cause.NO_SDIST) ->
                  proof.notBuilt("the wheel was not rebuilt");
              case NotRun _, RebuildOutcome _ -> proof.compare(result.attempt());
            });
      }
      return source.outcome().plus(more);
    } catch (RuntimeException | StackOverflowError e) {
      return unreadable(Failure.problemOf(wheel.release(), e));
    }
  }

  /// The commit of a wheel's release as a source, if nothing casts doubt on that commit.
  Optional<SourcePackage> commit(Original wheel) throws InterruptedException {
    try {
      ScreenedSource source = screen(wheel.release(), hosted.sdistOrWheel(wheel));
      return source
          .rest()
          .proof()
          .filter(_ -> source.outcome().obstacles().isEmpty())
          .map(proof -> proof.commit().get());
    } catch (RuntimeException | StackOverflowError _) {
      return Optional.empty(); // the comparison with the commit reports it
    }
  }

  /// The worst outcome of the source distributions that the hashes permit.
  RepositoryOutcome ofSource(Dependency dependency) throws InterruptedException {
    Release release = dependency.release();
    List<Hash> hashes = dependency.hashes();
    try {
      List<RepositoryOutcome> outcomes = new ArrayList<>();
      for (SdistCandidate sdist :
          new SdistFinder(hosted.index()).findPinned(release.name(), release.version(), hashes)) {
        Digest content = hosted.index().download(sdist.file(), hashes, hosted.store());
        ScreenedSource source = screen(release, sdist.file().withHash(Hash.sha256(content.hash())));
        Optional<CommitProof> proof = source.rest().proof();
        outcomes.add(
            source
                .outcome()
                .plus(proof.isPresent() ? proof.get().compare(RebuildAttempt.NONE) : List.of()));
      }
      return Collections.max(
          outcomes,
          Comparator.comparing(RepositoryOutcome::status)
              .thenComparingInt(one -> one.findings().size()));
    } catch (RuntimeException | StackOverflowError e) {
      return unreadable(Failure.problemOf(release, e));
    }
  }

  private List<Finding> installed(InstalledStrays strays, Original wheel) {
    if (strays.byContent().isEmpty()) {
      return List.of();
    }
    Path file =
        wheel instanceof Original.OnDisk own
            ? own.path()
            : hosted
                .store()
                .verifiedPath(
                    hosted.fetch(wheel.release().name(), hosted.find(wheel).wheel().orElseThrow()));
    try (WheelTree files = new WheelTree("the wheel of " + wheel.release().displayName(), file)) {
      return strays.in(files);
    }
  }

  private ScreenedSource screen(Release release, DistributionFile file)
      throws InterruptedException {
    Digest content =
        file.sha256()
            .flatMap(hosted.store()::findBySha256)
            .orElseGet(() -> hosted.fetch(release.name(), file));
    RepositoryOutcome.Compared compared =
        new RepositoryOutcome.Compared(file.filename(), content.hash());
    ScreenedSource source = done.get(compared);
    if (source == null) {
      Map<List<String>, Rest> candidates = new HashMap<>();
      RepositoryOutcome outcome =
          check.check(
              release,
              file,
              hosted.store().verifiedPath(content),
              (_, files, commit, folder) -> {
                SourceComparison.Outcome found =
                    SourceComparison.compare(release, files, commit, folder, pythons, config);
                Optional<CommitProof> proof =
                    pythons.stream()
                        .findFirst()
                        .map(builds -> CommitProof.read(commit, folder, release, builds, config))
                        .map(read ->
                            new CommitProof(
                                release,
                                file.filename(),
                                content,
                                read,
                                found.screened(),
                                pythons,
                                config));
                candidates.put(List.of(commit.commit(), folder), new Rest(found.strays(), proof));
                return found;
              });
      Rest rest =
          outcome
              .source()
              .flatMap(chosen ->
                  chosen
                      .commit()
                      .map(id ->
                          Objects.requireNonNull(candidates.get(List.of(id, chosen.folder())))))
              .orElse(new Rest(InstalledStrays.NONE, Optional.empty()));
      source = new ScreenedSource(outcome.about(compared), rest);
      done.put(compared, source);
    }
    return source;
  }

  private static RepositoryOutcome unreadable(Problem problem) {
    boolean temporary = Failure.of(problem).cause() == Cause.NO_ANSWER;
    return RepositoryOutcome.stopped(
        temporary ? RepositoryOutcome.Reason.UNREACHABLE : RepositoryOutcome.Reason.UNREADABLE,
        ProblemFormatter.oneLine(problem));
  }
}
