package org.asaman.build.execution.sandbox;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.OperatingSystem;

/// Checks up front that the requested sandbox works, so that asaman fails before doing any work. A
/// successful check is not repeated.
public final class SandboxPreflightCheck {
  private record SandboxRequest(SandboxKind kind, boolean forRootfs) {}

  private final DiskCacheStore store;
  private final Map<String, String> environment;
  private final Set<SandboxRequest> verifiedRequests = new HashSet<>();

  public SandboxPreflightCheck(DiskCacheStore store, Map<String, String> environment) {
    this.store = store;
    this.environment = environment;
  }

  /// Throws if the sandbox does not work on this machine, with a hint on how to fix that.
  public synchronized void requireAvailable(SandboxKind kind, boolean forRootfs) {
    SandboxRequest request = new SandboxRequest(kind, forRootfs);
    if (kind != SandboxKind.NONE && !verifiedRequests.contains(request)) {
      try {
        var _ =
            new SandboxSelector(
                    store,
                    SandboxSystemMounts.forHost(List.of()),
                    !forRootfs,
                    SandboxLimits.forHost(),
                    environment)
                .selectSandbox(kind);
      } catch (AsamanException e) {
        // The trial run above needs a writable, executable /tmp for Landlock, but hermetic builds
        // do not. So ignore the failure if /tmp is unusable. A build that does need /tmp reports
        // the error later, when it selects its own sandbox.
        if (forRootfs
            || OperatingSystem.current() != OperatingSystem.LINUX
            || HostBuildDirectory.isAvailable()) {
          throw e;
        }
      }
      verifiedRequests.add(request);
    }
  }
}
