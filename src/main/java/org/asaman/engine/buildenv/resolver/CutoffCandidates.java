package org.asaman.engine.buildenv.resolver;

import java.util.List;

/// The cutoff dates (`--exclude-newer`) to try, in order, when resolving build requirements.
public interface CutoffCandidates {
  /// Returns all cutoff dates, at least one. May block until the upload times of other packages are
  /// known.
  List<ResolutionCutoff> all();

  /// Returns the preferred cutoff date, which is the only one that most packages need.
  default ResolutionCutoff first() {
    return all().getFirst();
  }
}
