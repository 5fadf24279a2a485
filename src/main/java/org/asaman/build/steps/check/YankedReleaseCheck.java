package org.asaman.build.steps.check;

import java.util.List;
import java.util.Optional;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.host.index.YankedRelease;

/// Warns if the index has yanked a release that was just built.
public final class YankedReleaseCheck implements WheelCheck<NewWheel> {
  private final NewWheelChecker.Context context;

  /// True once a request to the package index has failed. The remaining packages are then not
  /// checked, to avoid waiting for more failing requests.
  private volatile boolean indexUnreachable;

  public YankedReleaseCheck(NewWheelChecker.Context context) {
    this.context = context;
  }

  @Override
  public Optional<Problem> check(NewWheel wheel) {
    SourcePackage source = wheel.built().source();
    if (wheel.built().cached() || indexUnreachable || source.kind() != SourcePackage.Kind.ARCHIVE) {
      return Optional.empty();
    }
    List<Hash> sdistHashes = List.of(Hash.sha256(source.sdist().digest().hash()));
    try {
      YankedRelease.find(
              source.release(),
              context.index().listFiles(source.name()).stream()
                  .filter(file ->
                      file.matchesName(source.release(), source.sdist().fileName())
                          && file.mayHaveAnyHash(sdistHashes)))
          .ifPresent(yanked -> context.listener().warn(yanked.asDependency()));
    } catch (AsamanException | MachineSetupException _) {
      indexUnreachable = true;
    }
    return Optional.empty();
  }
}
