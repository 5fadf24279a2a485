package org.asaman.check.update;

import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.sdist.SourceTree;

/// What the update check needs to know about the project's own build of a wheel.
public interface UpdateBuild {
  /// The value for a published wheel, which the project has not built.
  UpdateBuild NONE = Map::of;

  /// Returns the SHA-256 of each source file that the user's own patches and extra sources change,
  /// by path.
  Map<String, String> patchedFiles();

  /// Builds a changed source with the tools of the wheel's own build, and compares the two wheels.
  /// Returns empty if no such build can run here.
  default Optional<ComparisonBuild.Result> compare(UnaryOperator<SourceTree> change)
      throws InterruptedException {
    return Optional.empty();
  }
}
