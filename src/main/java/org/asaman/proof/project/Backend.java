package org.asaman.proof.project;

/// A model of one build backend. It reads that backend's settings alone, with its defaults and its
/// precedence.
interface Backend {
  /// Fills in the plan, and returns the metadata that a build would write.
  Metadata read(Build build);
}
