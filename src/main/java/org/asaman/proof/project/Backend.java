package org.asaman.proof.project;

import java.util.Set;

/// A model of one build backend. It reads that backend's settings alone, with its defaults and its
/// precedence.
interface Backend {
  /// That of its distribution.
  String name();

  /// The top modules by which `build-backend` names it.
  Set<String> modules();

  /// Fills in the plan, and returns the metadata that a build would write.
  Metadata read(Build build);
}
