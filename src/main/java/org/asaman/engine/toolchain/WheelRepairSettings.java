package org.asaman.engine.toolchain;

import java.util.Optional;

/// The settings for post-processing a platform wheel, as `auditwheel repair` does.
///
/// @param platform the platform tag to apply after bundling the wheel's shared libraries, such as
///   `manylinux_2_28` or [#AUTO]; empty to neither bundle nor retag
public record WheelRepairSettings(Optional<String> platform, boolean strip) {
  /// Selects the most widely compatible platform tag.
  public static final String AUTO = "auto";

  /// Leaves the wheel exactly as it was built.
  public static final WheelRepairSettings NONE =
      new WheelRepairSettings(Optional.empty(), /* strip= */ false);

  /// Returns these settings with library bundling enabled, using [#AUTO] if no platform tag was
  /// requested.
  public WheelRepairSettings withLibraryBundling() {
    return new WheelRepairSettings(platform.or(() -> Optional.of(AUTO)), strip);
  }

  public boolean isNone() {
    return equals(NONE);
  }
}
