package org.asaman.sync.build;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.lock.bundle.OfflineBundle;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.CondaPackage;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncRequest;

/// Checks before any build that a bundle can supply the wheels of a plan. So a stale bundle gets
/// one error, and also fails on a machine whose cache happens to have the missing files.
public final class BundleCheck {
  private final OfflineBundle bundle;
  private final Set<String> missing = new LinkedHashSet<>();

  private BundleCheck(OfflineBundle bundle) {
    this.bundle = bundle;
  }

  /// Throws unless the bundle has the locked inputs of these wheels.
  public static void requireInputs(
      OfflineBundle bundle, SyncRequest request, List<PlannedWheel> wheels) {
    for (Message obstacle : findObstacles(wheels)) {
      throw AsamanException.badFile(request.input(), obstacle);
    }
    BundleCheck check = new BundleCheck(bundle);
    for (PlannedWheel planned : wheels) {
      planned.published().ifPresent(check::require);
      planned.entry().ifPresent(entry -> check.requireBuild(planned.buildLock(), entry.release()));
    }
    if (!check.missing.isEmpty()) {
      String files = ProblemFormatter.pluralize(check.missing.size(), "file");
      throw AsamanException.badFile(
          bundle.file(),
          Message.of("the bundle lacks " + files + " of " + request.lockFile())
              .withCause("it was created for another project, commit or target")
              .withDetail(
                  "missing: " + ProblemFormatter.abbreviateList(List.copyOf(check.missing), 3))
              .withHints(
                  Hint.of("on a machine that is online, run `asaman bundle` for this commit")));
    }
  }

  /// Describes each build that needs a network, whatever a bundle holds.
  public static List<Message> findObstacles(List<PlannedWheel> wheels) {
    return wheels.stream()
        .filter(planned -> planned.entry().isPresent())
        .flatMap(planned ->
            planned.buildLock().sourceBuildClosure(planned.lockedRelease()).stream()
                .filter(release -> planned.target().configOf(release).allowsNetwork()))
        .distinct()
        .map(release ->
            Message.of(release.displayName() + " cannot be built from a bundle")
                .withCause("its `allow-network` setting lets the build download files")
                .withHints(
                    Hint.of(
                        "list those files in its `sources` setting, and remove `allow-network`")))
        .toList();
  }

  private void requireBuild(BuildLock lock, Release release) {
    lock.toolchain().ifPresent(toolchain -> toolchain.packages().forEach(this::require));
    Set<Release> builtReleases = lock.sourceBuildClosure(release);
    for (LockedPackage entry : lock.sourceBuildEntries(release).toList()) {
      entry.source().ifPresent(this::require);
      entry.pins().packages().forEach(this::require);
      entry.crates().crates().forEach(crate -> require(crate.fileName(), List.of(crate.sha256())));
      for (Release tool : entry.buildRequirements()) {
        if (!builtReleases.contains(tool)) {
          Stream<String> hashes =
              lock.requirement(tool).files().stream().flatMap(file -> file.sha256().stream());
          require("a wheel of " + tool.displayName(), hashes.toList());
        }
      }
    }
  }

  private void require(CondaPackage pin) {
    require(pin.fileName(), List.of(pin.content().hash()));
  }

  private void require(DistributionFile file) {
    require(file.filename(), file.sha256().stream().toList());
  }

  /// Adds `name` to the missing files, unless the bundle contains a file with one of these SHA-256
  /// hashes.
  private void require(String name, List<String> hashes) {
    if (!hashes.isEmpty() && hashes.stream().noneMatch(bundle::has)) {
      missing.add(name);
    }
  }
}
