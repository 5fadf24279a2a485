package org.asaman.sync.plan;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PinnedWheelValidator;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.read.SyncRequest;

/// Finds the `only-binary` packages whose requirement allows a better published wheel than the
/// build lock pins. `asaman verify wheels` fails such a pin, so a sync must not keep it.
public record BetterWheelFinder(SyncPlan plan, BuildPlanner planner, DiskCacheStore store) {
  /// Returns the packages to pin again.
  ///
  /// @throws AsamanException if there is one, and this sync may not change the build lock
  public Set<ProjectName> find() {
    SyncRequest request = plan.request();
    boolean mayPin =
        !request.locked() && request.sources().mayBuild() && request.build().bundle().isEmpty();
    Supplier<List<PythonInterpreter>> pythons =
        new Lazy<>(() -> planner.findVerificationPythons(request.build()));
    Supplier<PackageIndexClient> index =
        new Lazy<>(() -> plan.project().indexesOfBuilds(planner).sdistIndex());
    Set<ProjectName> names = new TreeSet<>();
    for (PlannedWheel planned : plan.wheels()) {
      // Only the index knows which wheels bare hashes allow, and a sync that pins nothing needs no
      // index.
      if (planned.published().isPresent()
          && (mayPin || !planned.line().files().isEmpty())
          && hasBetterWheel(planned, pythons, index)) {
        if (!mayPin) {
          planned.requireBestPublished(pythons, index);
        }
        names.add(planned.lockedRelease().name());
      }
    }
    return names;
  }

  /// Whether the application's lock names a better wheel of any package. It asks no index.
  public boolean findsAnyInLock() {
    Supplier<List<PythonInterpreter>> pythons =
        new Lazy<>(() -> planner.findVerificationPythons(plan.request().build()));
    return plan.wheels().stream()
        .filter(planned ->
            planned.published().isPresent() && store.findText(confirmationKey(planned)).isEmpty())
        .anyMatch(planned ->
            new PinnedWheelValidator(
                    planned.target().lock(), planned.line(), planned.published().orElseThrow())
                .hasBetterMatchInLock(pythons));
  }

  /// Remembers a pin that is the best one, so that only a changed requirement costs a request.
  /// Keeps the pin if the index does not answer, as the requirement still allows it.
  private boolean hasBetterWheel(
      PlannedWheel planned,
      Supplier<List<PythonInterpreter>> pythons,
      Supplier<PackageIndexClient> index) {
    DistributionFile wheel = planned.published().orElseThrow();
    Digest key = confirmationKey(planned);
    if (planned.line().wheelHashes().size() < 2 || store.findText(key).isPresent()) {
      return false;
    }
    Optional<Boolean> hasBetter =
        ExceptionTranslator.tryGet(() ->
            new PinnedWheelValidator(planned.target().lock(), planned.line(), wheel)
                .hasBetterMatch(pythons, index));
    if (hasBetter.equals(Optional.of(false))) {
      store.putValue(key, "confirmed");
    }
    return hasBetter.orElse(false);
  }

  private static Digest confirmationKey(PlannedWheel planned) {
    return Digest.ofLines(
        "best published wheel",
        planned.target().key().toString(),
        planned.published().orElseThrow().filename(),
        planned.line().allHashes().toString());
  }
}
