package org.asaman.build.steps.check;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.loadtest.DependencyWheelFinder;
import org.asaman.build.steps.loadtest.WheelLoadChecker;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;

/// Runs the checks of the wheels that one run has built or downloaded.
public final class NewWheelChecker {
  /// The checks that run right after a build. If one finds a problem, the build fails.
  public static final WheelCheckStage<Context, NewWheel> BUILT = new WheelCheckStage<>();

  /// The checks that need a built wheel's dependencies, such as the import test. They run as soon
  /// as those are available, and at the latest after the last build.
  public static final WheelCheckStage<Context, NewWheel> INSTALLABLE = new WheelCheckStage<>();

  /// The checks of wheels that are downloaded because of `only-binary`. They run after the last
  /// build.
  public static final WheelCheckStage<Context, PackageBuildOutcome.Published> DOWNLOADED =
      new WheelCheckStage<>();

  private final Context context;
  private final List<WheelCheck<NewWheel>> builtChecks;
  private final List<WheelCheck<NewWheel>> installableChecks;
  private final List<WheelCheck<PackageBuildOutcome.Published>> downloadedChecks;

  /// The services and settings that the checks can use.
  ///
  /// @param index the index that has the sdists and the published wheels
  /// @param hasBuildLock true if a build lock pins the build dependencies
  /// @param request the user's request, which lists the requirements files and the output directory
  public record Context(
      DiskCacheStore store,
      TargetSystem system,
      PackageIndexClient index,
      PublishedWheelLister publishedWheels,
      WheelLoadChecker loadChecker,
      BuildLogReporter logs,
      boolean hasBuildLock,
      BuildRequest request,
      ProgressListener listener) {}

  public NewWheelChecker(List<WheelCheckStage.Entry<?, ?>> entries, Context context) {
    this.context = context;
    builtChecks = create(BUILT.select(entries));
    installableChecks = create(INSTALLABLE.select(entries));
    downloadedChecks = create(DOWNLOADED.select(entries));
  }

  private <W> List<WheelCheck<W>> create(List<Function<Context, WheelCheck<W>>> constructors) {
    return constructors.stream().map(constructor -> constructor.apply(context)).toList();
  }

  /// Returns the wheels that an import test may install as dependencies.
  public DependencyWheelFinder dependencies() {
    return context.loadChecker().wheels();
  }

  /// Downloads the published wheel during the build, so that the checks need not wait for it later.
  public void prefetch(SourcePackage source) {
    WheelContents _ = context.publishedWheels().list(source);
  }

  /// Runs the checks of the [#BUILT] stage, and throws the first problem that they find.
  public NewWheel checkBuilt(BuiltWheel built) throws InterruptedException {
    NewWheel wheel = new NewWheel(built, context);
    AsamanException.throwIfAny(findProblem(builtChecks, wheel).stream().toList());
    return wheel;
  }

  /// Returns true if [#checkInstallable] need not wait for the other builds.
  public boolean isReady(NewWheel wheel) throws InterruptedException {
    for (WheelCheck<NewWheel> check : installableChecks) {
      if (!check.isReady(wheel)) {
        return false;
      }
    }
    return true;
  }

  public Optional<Problem> checkInstallable(NewWheel wheel) throws InterruptedException {
    return findProblem(installableChecks, wheel);
  }

  public Optional<Problem> checkDownloaded(PackageBuildOutcome.Published wheel)
      throws InterruptedException {
    return findProblem(downloadedChecks, wheel);
  }

  /// Prints the messages that the checks have collected. Call this after the last wheel.
  public void finish(ProgressListener listener) throws InterruptedException {
    for (WheelCheck<?> check :
        Stream.of(builtChecks, installableChecks, downloadedChecks)
            .flatMap(List::stream)
            .toList()) {
      check.finish(listener);
    }
  }

  private static <W> Optional<Problem> findProblem(List<WheelCheck<W>> checks, W wheel)
      throws InterruptedException {
    for (WheelCheck<W> check : checks) {
      Optional<Problem> problem = check.check(wheel);
      if (problem.isPresent()) {
        return problem;
      }
    }
    return Optional.empty();
  }
}
