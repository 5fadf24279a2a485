package org.asaman.engine.plan;

import java.util.Map;
import java.util.Optional;
import org.asaman.engine.host.cache.HostFileCache;

/// Lets tests of other packages probe all Pythons of this machine.
public final class InstalledPythons {
  private InstalledPythons() {}

  public static void probe(Map<String, String> environment, HostFileCache files) {
    var _ = new PythonDiscovery(environment, files, Optional.empty()).all();
  }
}
