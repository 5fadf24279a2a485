package org.asaman.proof.model;

import java.util.List;

/// Nothing was compared at a link: nobody asked for it, or these causes prevented it.
public record NotRun(
    String summary, List<Cause> causes, List<String> remarks, List<Finding> findings)
    implements WheelOutcome, SourceOutcome {
  public NotRun(String why) {
    this(why, List.of(), List.of(), List.of());
  }
}
