package org.asaman.proof.project;

/// A backend that has no model. Only `[project]` and the usual layout say what it does.
final class UnknownBackend implements Backend {
  static final String NAME = "unknown";

  @Override
  public Metadata read(Build build) {
    build.code().add("setup.py");
    UsualLayout.install(build);
    return Metadata.of(build.pyproject(), Metadata.UNKNOWN);
  }
}
