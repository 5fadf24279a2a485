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
import org.asaman.proof.check.repository.GitRepositoryCheck;
import org.asaman.proof.check.source.CommitAndReleaseWheelComparer;
import org.asaman.proof.check.source.ReleaseToCommitComparer;
import org.asaman.proof.check.source.StraySdistFileInWheelDetector;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.VerificationErrorClassification;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.tree.WheelFileTree;

/// Chooses the file that stands for a release, and compares it with its commit: once file by file,
/// and for each wheel by a build.
final class GitRepositoryCheckRunner {
  private final PublishedDistributionFetcher hosted;
  private final GitRepositoryCheck check;
  private final ProjectConfig config;

  /// Empty if the run builds nothing.
  private final List<PublishedWheelRebuilder> pythons;

  private final Map<GitRepositoryCheckResult.Compared, ScreenedSource> done =
      new ConcurrentHashMap<>();

  /// What is left to check of one commit.
  private record Rest(
      StraySdistFileInWheelDetector strays, Optional<CommitAndReleaseWheelComparer> proof) {}

  private record ScreenedSource(GitRepositoryCheckResult outcome, Rest rest) {}

  GitRepositoryCheckRunner(
      WheelBuildService service,
      WheelBuildService.RebuildSession builds,
      VerifyOptions options,
      ProgressListener listener) {
    hosted = new PublishedDistributionFetcher(service.store(), builds.index());
    check =
        new GitRepositoryCheck(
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
        options.quick() || options.rebuild() == LocalRebuildPolicy.NEVER
            ? List.of()
            : builds.rebuilders();
  }

  /// Compares the source distribution that the wheel must come from, or else the wheel.
  GitRepositoryCheckResult ofWheel(WheelToVerify wheel, WheelVerificationResult result)
      throws InterruptedException {
    try {
      ScreenedSource source = screen(wheel.release(), hosted.sdistOrWheel(wheel));
      List<VerificationFinding> more = new ArrayList<>(installed(source.rest().strays(), wheel));
      if (source.rest().proof().isPresent()) {
        CommitAndReleaseWheelComparer proof = source.rest().proof().get();
        more.addAll(
            switch (result.outcome()) {
              case QuickCheckResult _ -> List.of();
              case RebuildCheckResult _ when result.has(MismatchOrFailureCause.FROM_COMMIT) ->
                  List.of(VerificationFinding.of(FindingType.BROKEN_SDIST, proof.file()));
              case CheckNotRunResult _ when !result.has(MismatchOrFailureCause.NO_SDIST) ->
                  proof.notBuilt("the wheel was not rebuilt");
              case CheckNotRunResult _, RebuildCheckResult _ -> proof.compare(result.attempt());
            });
      }
      return source.outcome().plus(more);
    } catch (RuntimeException | StackOverflowError e) {
      return unreadable(VerificationErrorClassification.problemOf(wheel.release(), e));
    }
  }

  /// The commit of a wheel's release as a source, if nothing casts doubt on that commit.
  Optional<SourcePackage> commit(WheelToVerify wheel) throws InterruptedException {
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
  GitRepositoryCheckResult ofSource(DependencyToVerify dependency) throws InterruptedException {
    Release release = dependency.release();
    List<Hash> hashes = dependency.hashes();
    try {
      List<GitRepositoryCheckResult> outcomes = new ArrayList<>();
      for (SdistCandidate sdist :
          new SdistFinder(hosted.index()).findPinned(release.name(), release.version(), hashes)) {
        Digest content = hosted.index().download(sdist.file(), hashes, hosted.store());
        ScreenedSource source = screen(release, sdist.file().withHash(Hash.sha256(content.hash())));
        Optional<CommitAndReleaseWheelComparer> proof = source.rest().proof();
        outcomes.add(
            source
                .outcome()
                .plus(
                    proof.isPresent() ? proof.get().compare(LocalRebuildSummary.NONE) : List.of()));
      }
      return Collections.max(
          outcomes,
          Comparator.comparing(GitRepositoryCheckResult::status)
              .thenComparingInt(one -> one.findings().size()));
    } catch (RuntimeException | StackOverflowError e) {
      return unreadable(VerificationErrorClassification.problemOf(release, e));
    }
  }

  private List<VerificationFinding> installed(
      StraySdistFileInWheelDetector strays, WheelToVerify wheel) {
    if (strays.byContent().isEmpty()) {
      return List.of();
    }
    Path file =
        wheel instanceof WheelToVerify.OnDisk own
            ? own.path()
            : hosted
                .store()
                .verifiedPath(
                    hosted.fetch(wheel.release().name(), hosted.find(wheel).wheel().orElseThrow()));
    try (WheelFileTree files =
        new WheelFileTree("the wheel of " + wheel.release().displayName(), file)) {
      return strays.in(files);
    }
  }

  private ScreenedSource screen(Release release, DistributionFile file)
      throws InterruptedException {
    Digest content =
        file.sha256()
            .flatMap(hosted.store()::findBySha256)
            .orElseGet(() -> hosted.fetch(release.name(), file));
    GitRepositoryCheckResult.Compared compared =
        new GitRepositoryCheckResult.Compared(file.filename(), content.hash());
    ScreenedSource source = done.get(compared);
    if (source == null) {
      Map<List<String>, Rest> candidates = new HashMap<>();
      GitRepositoryCheckResult outcome =
          check.check(
              release,
              file,
              hosted.store().verifiedPath(content),
              (_, files, commit, folder) -> {
                ReleaseToCommitComparer.Outcome found =
                    ReleaseToCommitComparer.compare(
                        release, files, commit, folder, pythons, config);
                Optional<CommitAndReleaseWheelComparer> proof =
                    pythons.stream()
                        .findFirst()
                        .map(builds ->
                            CommitAndReleaseWheelComparer.read(
                                commit, folder, release, builds, config))
                        .map(read ->
                            new CommitAndReleaseWheelComparer(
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
              .orElse(new Rest(StraySdistFileInWheelDetector.NONE, Optional.empty()));
      source = new ScreenedSource(outcome.about(compared), rest);
      done.put(compared, source);
    }
    return source;
  }

  private static GitRepositoryCheckResult unreadable(Problem problem) {
    boolean temporary =
        VerificationErrorClassification.of(problem).cause() == MismatchOrFailureCause.NO_ANSWER;
    return GitRepositoryCheckResult.stopped(
        temporary
            ? GitRepositoryCheckResult.Reason.UNREACHABLE
            : GitRepositoryCheckResult.Reason.UNREADABLE,
        ProblemFormatter.oneLine(problem));
  }
}
