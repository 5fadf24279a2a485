package org.asaman.generate;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.verifiedfile.VerifiedFileCheck;

/// A Python that `asaman-generate` selects requirements for.
///
/// @param markers evaluated lazily, as that may start this machine's Python
/// @param target its version and platform; empty to list the wheels of all targets
record MarkerEnvironment(
    Supplier<Map<String, String>> markers, Optional<PythonBuildTarget> target) {
  static MarkerEnvironment of(Supplier<PythonInterpreter> python) {
    return new MarkerEnvironment(() -> python.get().markers(), Optional.empty());
  }

  /// Returns those of `wheels` that `plan` has for this Python.
  AvailableWheelInventory select(AvailableWheelInventory wheels, SyncPlan plan) {
    return target.isEmpty()
        ? wheels
        : wheels.filter((release, wheel) ->
            GeneratedFiles.isForTarget(plan, target.get(), release, wheel.hash()));
  }

  /// Returns the wheels that a verified file lists for this Python, without reading any of them.
  AvailableWheelInventory listedIn(VerifiedFileCheck file) {
    return file.listedWheels(
        marker -> target.isEmpty() || marker.evaluate(markers.get(), Map.of()));
  }
}
