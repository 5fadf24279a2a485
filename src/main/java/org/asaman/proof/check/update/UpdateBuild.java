package org.asaman.proof.check.update;

import java.util.Map;

/// What the update check needs to know about the project's own build of a wheel.

public interface UpdateBuild {
  /// The value for a published wheel, which the project has not built.
  UpdateBuild NONE = Map::of;

  /// Returns the SHA-256 of each source file that the user's own patches and extra sources change,
  /// by path.
  Map<String, String> patchedFiles();
}
