package org.asaman.proof.verify;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.Sdist;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.service.RequirementsInput;
import org.asaman.formats.config.Config;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.repository.RepositoryCheck;
import org.asaman.proof.check.source.InstalledStrays;
import org.asaman.proof.check.source.SourceComparison;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.tree.WheelTree;

/// Chooses the file that stands for a release, and compares each such file with its repository
/// once.
final class SourceCheck {
  private final HostedWheels hosted;
  private final RepositoryCheck check;
  private final RepositoryCheck.FileComparison comparison;
  private final Map<RepositoryOutcome.Compared, Checked> done = new ConcurrentHashMap<>();

  private record Checked(RepositoryOutcome outcome, InstalledStrays strays) {}

  SourceCheck(BuildService service, BuildService.HostedBuilds builds, VerifyOptions options) {
    this.hosted = new HostedWheels(service.store(), builds.index());
    this.check =
        new RepositoryCheck(
            service.store(),
            builds.index(),
            options.policy().config().repository(),
            service.environment());
    Config config =
        builds.inputs().stream().map(RequirementsInput::config).findFirst().orElse(Config.NONE);
    this.comparison =
        options.quick() || options.rebuild() == RebuildMode.NEVER
            ? SourceComparison::compare
            : (release, files, commit, folder) ->
                SourceComparison.compare(release, files, commit, folder, builds.builds(), config);
  }

  /// Compares the source distribution that the wheel must come from, or else the wheel.
  RepositoryOutcome ofWheel(Original wheel) throws InterruptedException {
    try {
      DistributionFile file = hosted.sdistOrWheel(wheel);
      Checked source = compare(wheel.release(), file);
      return source.strays().byContent().isEmpty()
          ? source.outcome()
          : source
              .outcome()
              .with(
                  Stream.concat(
                          source.outcome().findings().stream(),
                          installed(source.strays(), wheel).stream())
                      .sorted(Finding.WORST_FIRST)
                      .toList());
    } catch (RuntimeException | StackOverflowError e) {
      return unreadable(Failure.problemOf(wheel.release(), e));
    }
  }

  /// The worst outcome of the source distributions that the hashes permit.
  RepositoryOutcome ofSource(Dependency dependency) throws InterruptedException {
    Release release = dependency.release();
    List<Hash> hashes = dependency.hashes();
    try {
      List<RepositoryOutcome> outcomes = new ArrayList<>();
      for (Sdist sdist :
          new SdistFinder(hosted.index()).pinned(release.name(), release.version(), hashes)) {
        Digest content = hosted.index().download(sdist.file(), hashes, hosted.store());
        outcomes.add(
            compare(release, sdist.file().with(new Hash("sha256", content.hash()))).outcome());
      }
      return Collections.max(outcomes, Comparator.comparing(RepositoryOutcome::status));
    } catch (RuntimeException | StackOverflowError e) {
      return unreadable(Failure.problemOf(release, e));
    }
  }

  private List<Finding> installed(InstalledStrays strays, Original wheel) {
    Path file =
        wheel instanceof Original.OnDisk own
            ? own.path()
            : hosted
                .store()
                .path(
                    hosted.fetch(wheel.release().name(), hosted.find(wheel).wheel().orElseThrow()));
    try (WheelTree files = new WheelTree("the wheel of " + wheel.release().subject(), file)) {
      return strays.in(files);
    }
  }

  private Checked compare(Release release, DistributionFile file) throws InterruptedException {
    Digest content =
        file.sha256()
            .flatMap(hosted.store()::named)
            .orElseGet(() -> hosted.fetch(release.name(), file));
    RepositoryOutcome.Compared compared =
        new RepositoryOutcome.Compared(file.filename(), content.hash());
    Checked checked = done.get(compared);
    if (checked == null) {
      Path archive = hosted.store().path(content);
      Map<String, InstalledStrays> strays = new HashMap<>();
      RepositoryOutcome outcome =
          check.check(
              release,
              file,
              archive,
              (_, files, commit, folder) -> {
                SourceComparison.Outcome found = comparison.compare(release, files, commit, folder);
                strays.put(commit.commit(), found.strays());
                return found;
              });
      checked =
          new Checked(
              outcome.about(compared),
              outcome
                  .source()
                  .flatMap(RepositoryOutcome.Source::commit)
                  .map(strays::get)
                  .orElse(InstalledStrays.NONE));
      done.put(compared, checked);
    }
    return checked;
  }

  private static RepositoryOutcome unreadable(Problem problem) {
    boolean temporary = Failure.of(problem).cause() == Cause.NO_ANSWER;
    return RepositoryOutcome.stopped(
        Optional.empty(),
        temporary ? RepositoryOutcome.Reason.UNREACHABLE : RepositoryOutcome.Reason.UNREADABLE,
        Wording.oneLine(problem));
  }
}
