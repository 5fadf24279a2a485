package org.asaman.sync.build;

import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.rebuild.service.WheelsFromAsamanSync;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.WheelFile;

/// Converts a plan's published wheels into the input of the verifier. Both `asaman sync` and
/// `asaman verify wheels` use this class.
public final class OnlyBinaryWheels {
  private OnlyBinaryWheels() {}

  /// Prepares a downloaded wheel for verification, and says whether this machine can rebuild it.
  ///
  /// @param isNamedInSettings false if only the build lock says to take the published wheel
  public static WheelsFromAsamanSync.OnlyBinaryWheel toVerify(
      PlannedWheel planned, boolean isNamedInSettings) {
    WheelFile wheel = planned.chosenWheel();
    boolean canRebuild =
        planned.target().lock().hermeticToolchain().isEmpty()
            || planned.target().key().platform() == LinuxTargetPlatform.BUILD_HOST
            || wheel.name().hasAnyPlatformTag();
    return new WheelsFromAsamanSync.OnlyBinaryWheel(
        planned.line(),
        wheel.file(),
        wheel.name(),
        wheel.digest().hash(),
        isNamedInSettings,
        canRebuild);
  }
}
