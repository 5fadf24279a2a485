package org.asaman.engine.execution.sandbox;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.engine.host.cache.Store;

/// Tries a sandbox before a run does any work, and remembers that it worked.
public final class SandboxCheck {
  private record Need(SandboxChoice choice, boolean forRoot) {}

  private final Store store;
  private final Map<String, String> environment;
  private final Set<Need> met = new HashSet<>();

  public SandboxCheck(Store store, Map<String, String> environment) {
    this.store = store;
    this.environment = environment;
  }

  /// Fails with the remedy for this machine if it cannot make the sandbox.
  public synchronized void require(SandboxChoice choice, boolean forRoot) {
    Need need = new Need(choice, forRoot);
    if (choice != SandboxChoice.NONE && !met.contains(need)) {
      var _ =
          new SandboxProbe(
                  store, HostSystem.of(List.of()), !forRoot, BoxLimits.ofThisMachine(), environment)
              .choose(choice);
      met.add(need);
    }
  }
}
