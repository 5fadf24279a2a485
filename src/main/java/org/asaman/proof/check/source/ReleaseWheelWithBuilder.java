package org.asaman.proof.check.source;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder.ToolSelection;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.WheelByDigestComparer;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.recipe.RebuiltWheelInfo;

/// The wheel that a release gives, and how to build another source in the same way.
record ReleaseWheelWithBuilder(WheelName name, Digest wheel, PreconfiguredPackageBuilder way) {
  /// For a release without an sdist.
  static ReleaseWheelWithBuilder ofWheel(
      String file, Digest wheel, SourcePackage commit, PreconfiguredPackageBuilder plain) {
    return new ReleaseWheelWithBuilder(
        WheelName.parse(file),
        wheel,
        plain.withVersions(
            WheelByDigestComparer.hintedTools(
                plain.builds().store().verifiedPath(wheel), commit.buildSystem())));
  }

  /// Builds the sdist of a release without a wheel.
  static ReleaseWheelWithBuilder ofSdist(SourcePackage sdist, PreconfiguredPackageBuilder plain)
      throws InterruptedException {
    PublishedWheelRebuilder.RebuiltWheel made = plain.build(sdist, listing(sdist, plain.builds()));
    return new ReleaseWheelWithBuilder(
        WheelName.parse(made.fileName()),
        made.digest(),
        plain.withVersions(
            made.toolWheels().stream()
                .map(RebuildRecipe.Tool::of)
                .map(RebuildRecipe.Tool::requirement)
                .toList()));
  }

  /// Builds again if the cache has lost the rebuilt wheel, or if the compiler may have changed
  /// since.
  static ReleaseWheelWithBuilder ofRebuild(
      LocalRebuildSummary attempt,
      SourcePackage sdist,
      PreconfiguredPackageBuilder plain,
      List<PublishedWheelRebuilder> pythons)
      throws InterruptedException {
    RebuildRecipe recipe = attempt.recipe().orElseThrow();
    RebuiltWheelInfo rebuilt = attempt.rebuilt().orElseThrow();
    PublishedWheelRebuilder builds =
        pythons.stream()
            .filter(one -> one.interpreter().minorVersion().equals(recipe.pythonMinor()))
            .findFirst()
            .orElse(pythons.getFirst());
    Optional<Digest> wheel =
        builds
            .store()
            .findBySha256(rebuilt.sha256())
            .filter(_ -> rebuilt.filename().endsWith("-any.whl") || recipe.toolchain().isPresent());
    ToolSelection exact = recipe.exactTools(Path.of(sdist.sdist().fileName()));
    return new ReleaseWheelWithBuilder(
        WheelName.parse(rebuilt.filename()),
        wheel.isPresent()
            ? wheel.get()
            : recipe.build(builds, sdist, listing(sdist, builds), exact).digest(),
        new PreconfiguredPackageBuilder(
            recipe.versions(plain.tools().cutoff()), builds, attempt.recipe()));
  }

  private static SdistFileListing listing(SourcePackage source, PublishedWheelRebuilder builds) {
    return SdistFileListing.read(
        source.sdist().fileName(), source.sdist().digest(), builds.store());
  }
}
