package org.asaman.engine.toolchain;

import java.util.Optional;

/// What is done to a platform wheel after its build.
///
/// @param platform the platform tag it gets, with the libraries that it needs of the system put
///   into it: [#AUTO] or one such as `manylinux_2_28`; empty if it stays as it was built
public record WheelRepairSettings(Optional<String> platform, boolean strip) {
  /// Asks for the tag that the most systems know.
  public static final String AUTO = "auto";

  /// The wheel stays as it was built.
  public static final WheelRepairSettings NONE = new WheelRepairSettings(Optional.empty(), /* strip= */ false);

  /// The same, with libraries put into the wheel even if nobody asked for that.
  public WheelRepairSettings grafting() {
    return new WheelRepairSettings(platform.or(() -> Optional.of(AUTO)), strip);
  }

  public boolean isNone() {
    return equals(NONE);
  }
}
