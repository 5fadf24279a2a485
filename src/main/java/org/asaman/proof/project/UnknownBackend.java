package org.asaman.proof.project;

import java.util.Set;

/// A backend that has no model. Only `[project]` and the usual layout say what it does.
final class UnknownBackend implements Backend {
  static final String NAME = "unknown";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Set<String> modules() {
    return Set.of();
  }

  @Override
  public Metadata read(Build build) {
    build.code().add("setup.py");
    UsualLayout.install(build);
    return Metadata.of(build.pyproject(), Metadata.UNKNOWN);
  }
}
