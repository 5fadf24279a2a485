package org.asaman.engine.toolchain;

import java.util.Comparator;
import java.util.List;

/// A toolchain with the hash of every package.
public record PinnedToolchain(ToolchainSpec spec, List<CondaPackage> packages) {
  private static final int MOST_PACKAGES = 100;

  /// @throws IllegalArgumentException if the packages do not meet the spec
  public PinnedToolchain {
    packages = packages.stream().sorted(Comparator.comparing(CondaPackage::path)).toList();
    if (packages.size() > MOST_PACKAGES) {
      throw new IllegalArgumentException(
          "the toolchain has more than " + MOST_PACKAGES + " packages");
    }
    for (var wanted : spec.versions().entrySet()) {
      if (packages.stream()
          .noneMatch(one -> one.is(wanted.getKey().packageName, wanted.getValue()))) {
        throw new IllegalArgumentException(
            "the toolchain has no package for " + wanted.getKey() + " " + wanted.getValue());
      }
    }
  }

  public static PinnedToolchain parse(String spec, List<String> lines) {
    return new PinnedToolchain(
        ToolchainSpec.parse(spec), lines.stream().map(CondaPackage::parse).toList());
  }

  /// The packages as locks and records list them.
  public List<String> lines() {
    return packages.stream().map(CondaPackage::toString).toList();
  }
}
