package org.asaman.engine.execution.sandbox;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.engine.host.cache.CacheStore;

/// Tries a sandbox before a run does any work, and remembers that it worked.
public final class SandboxPreflightCheck {
  private record Need(SandboxKind choice, boolean forRoot) {}

  private final CacheStore store;
  private final Map<String, String> environment;
  private final Set<Need> met = new HashSet<>();

  public SandboxPreflightCheck(CacheStore store, Map<String, String> environment) {
    this.store = store;
    this.environment = environment;
  }

  /// Fails with the remedy for this machine if it cannot make the sandbox.
  public synchronized void require(SandboxKind choice, boolean forRoot) {
    Need need = new Need(choice, forRoot);
    if (choice != SandboxKind.NONE && !met.contains(need)) {
      var _ =
          new SandboxProbe(
                  store, HostMounts.of(List.of()), !forRoot, SandboxLimits.ofThisMachine(), environment)
              .choose(choice);
      met.add(need);
    }
  }
}
