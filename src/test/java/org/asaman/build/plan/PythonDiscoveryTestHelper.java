package org.asaman.build.plan;

import java.util.Map;
import java.util.Optional;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.python.PythonInterpreter;

/// Gives tests in other packages access to the package-private [PythonDiscovery].
public final class PythonDiscoveryTestHelper {
  private PythonDiscoveryTestHelper() {}

  public static void probeAll(Map<String, String> environment, FileDependentResultCache fileCache) {
    new PythonDiscovery(environment, fileCache, Optional.empty())
        .findAll()
        .forEach(PythonInterpreter::fingerprint);
  }
}
