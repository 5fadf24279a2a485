package org.asaman.build.buildenv.resolver;

import java.util.List;

/// The cutoff dates (`--exclude-newer`) to try, in order, when resolving build requirements.
public interface ExcludeNewerDateProvider {
  /// Returns the dates to try, in order. The list is never empty. This call may block while it
  /// fetches upload times from the package index.
  List<ExcludeNewerCutoff> all();

  /// Returns the first `--exclude-newer` date to try when resolving build requirements. The other
  /// dates are rarely needed.
  default ExcludeNewerCutoff first() {
    return all().getFirst();
  }
}
