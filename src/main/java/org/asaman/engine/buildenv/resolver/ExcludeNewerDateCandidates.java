package org.asaman.engine.buildenv.resolver;

import java.util.List;

/// The cutoff dates (`--exclude-newer`) to try, in order, when resolving build requirements.
public interface ExcludeNewerDateCandidates {
  /// Returns all `--exclude-newer` dates to try, at least one. This may block, because the fallback
  /// date depends on the upload times of other packages.
  List<ExcludeNewerCutoff> all();

  /// Returns the `--exclude-newer` date to try first. Most packages resolve at this date.
  default ExcludeNewerCutoff first() {
    return all().getFirst();
  }
}
