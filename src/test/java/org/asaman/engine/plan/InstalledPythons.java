package org.asaman.engine.plan;

import java.util.Map;
import java.util.Optional;
import org.asaman.engine.host.cache.HostFiles;

/// Lets tests of other packages probe all Pythons of this machine.
public final class InstalledPythons {
  private InstalledPythons() {}

  public static void probe(Map<String, String> environment, HostFiles files) {
    var _ = new OtherPythons(environment, files, Optional.empty()).all();
  }
}
