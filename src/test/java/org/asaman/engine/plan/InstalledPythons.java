package org.asaman.engine.plan;

import java.util.Map;
import java.util.Optional;
import org.asaman.engine.host.cache.HostFileCache;

/// Lets tests in other packages probe every installed Python with the package-private
/// [PythonDiscovery].
public final class InstalledPythons {
  private InstalledPythons() {}

  public static void probeAll(Map<String, String> environment, HostFileCache fileCache) {
    var _ = new PythonDiscovery(environment, fileCache, Optional.empty()).findAll();
  }
}
