package org.asaman.engine.buildenv.resolver;

import java.util.List;

/// The cutoff dates (`--exclude-newer`) to try, in order, when resolving build requirements.
public interface ExcludeNewerDateCandidates {
  /// Returns all `--exclude-newer` dates to try, at least one. The last date can be another
  /// package's upload time, so this call may block until that time has been fetched.
  List<ExcludeNewerCutoff> all();

  /// Returns the `--exclude-newer` date to try first. Most packages resolve at this date.
  default ExcludeNewerCutoff first() {
    return all().getFirst();
  }
}
