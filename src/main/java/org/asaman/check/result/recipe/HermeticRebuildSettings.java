package org.asaman.check.result.recipe;

import java.util.List;
import java.util.stream.Collectors;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.WheelRepairSettings;

/// The settings for rebuilding a wheel that was released with a pinned Python and compilers
/// (`asaman build --release --hermetic`).
///
/// @param toolchain the toolchain specification, including the Python version
/// @param packages the toolchain's conda-forge packages, with hashes
/// @param switches the environment variables that are set to `1` for the build
/// @param platform the platform tag requested for wheel repair, or `auto`
/// @param epoch the value of `SOURCE_DATE_EPOCH`
public record HermeticRebuildSettings(
    String toolchain,
    List<String> packages,
    List<String> switches,
    String platform,
    boolean strip,
    long epoch) {
  public HermeticRebuildSettings {
    // Validate the values, because they come from an untrusted sdist or `.recipe.json` file.
    RebuildRecipe.requireMatch(PinnedToolchain.parse(toolchain, packages).spec().python(), ".+");
    switches.forEach(PackagePins::requireValidSwitch);
    RebuildRecipe.requireMatch(
        platform, WheelRepairSettings.AUTO + "|" + PublisherBuildSettings.PLATFORM_TAG_REGEX);
    if (epoch < 0 || epoch > WheelTimes.MAX_EPOCH) {
      throw new IllegalArgumentException("the timestamp is out of range for a wheel");
    }
  }

  public PinnedToolchain parseToolchain() {
    return PinnedToolchain.parse(toolchain, packages);
  }

  /// Returns a report line that lists the conda-forge packages and environment variables used for
  /// the rebuild.
  public String describeToolchain() {
    return "was rebuilt with the conda-forge packages that its source locks: "
        + parseToolchain().packages().stream()
            .map(CondaPackage::displayName)
            .sorted()
            .collect(Collectors.joining(", "))
        + switches.stream().map(name -> "; " + name + "=1").collect(Collectors.joining());
  }
}
