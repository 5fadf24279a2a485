package org.asaman.host.pins;

import java.util.Optional;
import org.asaman.host.python.LinuxPlatformTag;

/// The settings for running `auditwheel repair` on a wheel with native code.
///
/// @param platform the wheel's new platform tag, such as `manylinux_2_28` or [#AUTO]. If empty, the
///   wheel keeps its current tag, and no shared libraries are copied into it
/// @param strip true to strip symbols from the wheel's binaries
public record WheelRepairSettings(Optional<String> platform, boolean strip) {
  /// Selects the most widely compatible platform tag.
  public static final String AUTO = "auto";

  /// Leaves the wheel exactly as it was built.
  public static final WheelRepairSettings NONE =
      new WheelRepairSettings(Optional.empty(), /* strip= */ false);

  /// Returns a copy that makes auditwheel bundle shared libraries into the wheel. Bundling requires
  /// a platform tag, which defaults to [#AUTO].
  public WheelRepairSettings withLibraryBundling() {
    return new WheelRepairSettings(platform.or(() -> Optional.of(AUTO)), strip);
  }

  /// Returns the tag of `--plat`, which published wheels must fit too. Empty for [#AUTO].
  public Optional<LinuxPlatformTag> platformTag() {
    return platform.flatMap(LinuxPlatformTag::tryParse);
  }

  public boolean isNone() {
    return equals(NONE);
  }
}
