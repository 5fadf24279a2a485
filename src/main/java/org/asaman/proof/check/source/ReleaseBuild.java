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
import org.asaman.proof.check.rebuild.TwoWheels;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.recipe.Rebuilt;
import org.asaman.proof.recipe.Recipe;

/// The wheel that a release gives, and how to build another source in the same way.
record ReleaseBuild(WheelName name, Digest wheel, BuildWay way) {
  /// For a release without an sdist.
  static ReleaseBuild ofWheel(String file, Digest wheel, SourcePackage commit, BuildWay plain) {
    return new ReleaseBuild(
        WheelName.parse(file),
        wheel,
        plain.withVersions(
            TwoWheels.hintedTools(
                plain.builds().store().verifiedPath(wheel), commit.buildSystem())));
  }

  /// Builds the sdist of a release without a wheel.
  static ReleaseBuild ofSdist(SourcePackage sdist, BuildWay plain) throws InterruptedException {
    PublishedWheelRebuilder.RebuiltWheel made = plain.build(sdist, listing(sdist, plain.builds()));
    return new ReleaseBuild(
        WheelName.parse(made.fileName()),
        made.digest(),
        plain.withVersions(
            made.toolWheels().stream()
                .map(Recipe.Tool::of)
                .map(Recipe.Tool::requirement)
                .toList()));
  }

  /// Builds again if the cache has lost the rebuilt wheel, or if the compiler may have changed
  /// since.
  static ReleaseBuild ofRebuild(
      RebuildAttempt attempt,
      SourcePackage sdist,
      BuildWay plain,
      List<PublishedWheelRebuilder> pythons)
      throws InterruptedException {
    Recipe recipe = attempt.recipe().orElseThrow();
    Rebuilt rebuilt = attempt.rebuilt().orElseThrow();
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
    return new ReleaseBuild(
        WheelName.parse(rebuilt.filename()),
        wheel.isPresent()
            ? wheel.get()
            : recipe.build(builds, sdist, listing(sdist, builds), exact).digest(),
        new BuildWay(recipe.versions(plain.tools().cutoff()), builds, attempt.recipe()));
  }

  private static SdistFileListing listing(SourcePackage source, PublishedWheelRebuilder builds) {
    return SdistFileListing.read(
        source.sdist().fileName(), source.sdist().digest(), builds.store());
  }
}
