package org.asaman.engine.buildenv.resolver;

import java.util.List;

/// The moments as of which build requirements may be resolved, in the order in which they are
/// tried.
public interface CutoffCandidates {
  /// At least one. It may wait for the upload times of other packages.
  List<ResolutionCutoff> all();

  /// Most packages need no other.
  default ResolutionCutoff first() {
    return all().getFirst();
  }
}
