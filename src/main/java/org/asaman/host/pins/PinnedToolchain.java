package org.asaman.host.pins;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.host.platform.LinuxTargetPlatform;

/// A toolchain spec resolved to exact conda packages with their hashes.
///
/// Do not rename this record or its fields: its `toString()` is part of cache keys.
public record PinnedToolchain(ToolchainSpec spec, List<CondaPackage> packages) {
  private static final int MAX_PACKAGES = 300;
  private static final long MAX_TOTAL_BYTES = 4L << 30;

  /// Sorts and validates the conda packages.
  ///
  /// @throws IllegalArgumentException if they do not satisfy `spec`, or are too many or too large
  public PinnedToolchain {
    packages = packages.stream().sorted(Comparator.comparing(CondaPackage::path)).toList();
    if (packages.size() > MAX_PACKAGES) {
      throw new IllegalArgumentException(
          "the toolchain has more than " + MAX_PACKAGES + " packages");
    }
    if (packages.stream().mapToLong(pkg -> pkg.content().size()).sum() > MAX_TOTAL_BYTES) {
      throw new IllegalArgumentException(
          "the toolchain is larger than " + (MAX_TOTAL_BYTES >> 30) + " GiB");
    }
    Stream<String> names = packages.stream().map(CondaPackage::qualifiedName);
    Stream<CondaPackage> pythons = packages.stream().filter(pkg -> pkg.name().equals("python"));
    if (spec.isHermetic()
        && (names.distinct().count() < packages.size()
            || pythons.map(CondaPackage::version).distinct().count() > 1)) {
      throw new IllegalArgumentException("the toolchain has two versions of one package");
    }
    for (CondaPackage pkg : packages) {
      if (spec.platforms().stream().noneMatch(pkg::runsOn)) {
        throw new IllegalArgumentException(
            "the toolchain package " + pkg.path() + " is for another platform");
      }
    }
    for (ToolchainSpec.Component component : spec.baseComponents()) {
      String version = spec.versionPrefix(component);
      for (LinuxTargetPlatform platform : spec.platforms()) {
        String name =
            component.packageName.replace(
                LinuxTargetPlatform.BUILD_HOST.condaSubdir(), platform.condaSubdir());
        if (packages.stream()
            .noneMatch(pkg -> pkg.runsOn(platform) && pkg.matches(name, version))) {
          String suffix = LinuxTargetPlatform.messageSuffix(List.of(platform));
          throw new IllegalArgumentException(
              "the toolchain has no package for " + component + " " + version + suffix);
        }
      }
    }
  }

  /// Returns a copy with the conda packages in `pins` added. They replace packages of the same
  /// name.
  public PinnedToolchain with(PackagePins pins) {
    Set<String> replacedNames =
        pins.packages().stream().map(CondaPackage::qualifiedName).collect(Collectors.toSet());
    return new PinnedToolchain(
        spec,
        Stream.concat(
                packages.stream().filter(pkg -> !replacedNames.contains(pkg.qualifiedName())),
                pins.packages().stream())
            .toList());
  }

  public PinnedToolchain without(List<CondaPackage> excludedPackages) {
    return new PinnedToolchain(
        spec, packages.stream().filter(pkg -> !excludedPackages.contains(pkg)).toList());
  }

  /// Returns the packages for `platform`, including `noarch` packages.
  public List<CondaPackage> packagesFor(LinuxTargetPlatform platform) {
    return packages.stream().filter(pkg -> pkg.runsOn(platform)).toList();
  }

  public static PinnedToolchain parse(String spec, List<String> lines) {
    return new PinnedToolchain(
        ToolchainSpec.parse(spec), lines.stream().map(CondaPackage::parse).toList());
  }

  /// Returns the full Python version, such as `3.13.5`. Throws if this toolchain does not include
  /// Python.
  public String pythonVersion() {
    return version(ToolchainSpec.Component.PYTHON);
  }

  /// Returns the glibc version that builds compile against, such as `2.28`.
  public String glibcVersion() {
    return version(ToolchainSpec.Component.SYSROOT);
  }

  private String version(ToolchainSpec.Component component) {
    return packages.stream()
        .filter(pin -> pin.name().equals(component.packageName))
        .flatMap(pkg -> pkg.version().stream())
        .findFirst()
        .orElseThrow();
  }

  /// Returns one `SUBDIR/FILE SIZE sha256:HASH` line per package, as written to lock files.
  public List<String> packageLines() {
    return packages.stream().map(CondaPackage::toString).toList();
  }
}
