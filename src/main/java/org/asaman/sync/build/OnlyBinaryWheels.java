package org.asaman.sync.build;

import org.asaman.engine.platform.LinuxTargetPlatform;
import org.asaman.proof.input.WheelsFromAsamanSync;
import org.asaman.sync.plan.PlannedWheel;

/// Converts a plan's published wheels into the input of the verifier. Both `asaman sync` and
/// `asaman verify wheels` use this class.
public final class OnlyBinaryWheels {
  private OnlyBinaryWheels() {}

  /// Describes one published wheel.
  ///
  /// @param isNamedInSettings false if only the build lock says to take the published wheel
  public static WheelsFromAsamanSync.OnlyBinaryWheel toVerify(
      PlannedWheel planned, boolean isNamedInSettings) {
    boolean canRebuild =
        planned.target().lock().hermeticToolchain().isEmpty()
            || planned.target().key().platform() == LinuxTargetPlatform.BUILD_HOST
            || planned.chosenWheel().name().hasAnyPlatformTag();
    return planned.toVerify(isNamedInSettings, canRebuild);
  }
}
