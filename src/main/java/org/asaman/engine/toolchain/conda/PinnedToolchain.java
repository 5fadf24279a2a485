package org.asaman.engine.toolchain.conda;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.Platform;

/// A toolchain with the hash of every package.
public record PinnedToolchain(ToolchainSpec spec, List<CondaPackage> packages) {
  private static final int MOST_PACKAGES = 300;
  private static final long MOST_BYTES = 4L << 30;

  /// @throws IllegalArgumentException if the packages do not meet the spec
  public PinnedToolchain {
    packages = packages.stream().sorted(Comparator.comparing(CondaPackage::path)).toList();
    if (packages.size() > MOST_PACKAGES) {
      throw new IllegalArgumentException(
          "the toolchain has more than " + MOST_PACKAGES + " packages");
    }
    if (packages.stream().mapToLong(one -> one.content().size()).sum() > MOST_BYTES) {
      throw new IllegalArgumentException(
          "the toolchain has more than " + (MOST_BYTES >> 30) + " GiB");
    }
    if (spec.isHermetic()
        && (packages.stream().map(CondaPackage::fullName).distinct().count() < packages.size()
            || packages.stream()
                    .filter(one -> one.name().equals("python"))
                    .map(CondaPackage::version)
                    .distinct()
                    .count()
                > 1)) {
      throw new IllegalArgumentException("the toolchain has two versions of one package");
    }
    for (CondaPackage one : packages) {
      if (spec.method().platforms().stream().noneMatch(one::runsOn)) {
        throw new IllegalArgumentException(one.path() + " is for another platform");
      }
    }
    for (ToolchainSpec.Component wanted : spec.shared()) {
      String version = spec.packageVersion(wanted);
      for (Platform side : spec.method().platforms()) {
        String name =
            wanted.packageName.replace(Platform.BUILD_HOST.condaSubdir(), side.condaSubdir());
        if (packages.stream().noneMatch(one -> one.runsOn(side) && one.is(name, version))) {
          throw new IllegalArgumentException(
              "the toolchain has no package for "
                  + wanted
                  + " "
                  + version
                  + Platform.messageSuffix(List.of(side)));
        }
      }
    }
  }

  /// The packages of one hermetic build. Its own replace those of the same names.
  public PinnedToolchain with(PackagePins own) {
    Set<String> replaced =
        own.packages().stream().map(CondaPackage::fullName).collect(Collectors.toSet());
    return new PinnedToolchain(
        spec,
        Stream.concat(
                packages.stream().filter(one -> !replaced.contains(one.fullName())),
                own.packages().stream())
            .toList());
  }

  public PinnedToolchain without(List<CondaPackage> others) {
    return new PinnedToolchain(
        spec, packages.stream().filter(one -> !others.contains(one)).toList());
  }

  /// Its packages for one platform, with those for all.
  public List<CondaPackage> on(Platform platform) {
    return packages.stream().filter(one -> one.runsOn(platform)).toList();
  }

  public static PinnedToolchain parse(String spec, List<String> lines) {
    return new PinnedToolchain(
        ToolchainSpec.parse(spec), lines.stream().map(CondaPackage::parse).toList());
  }

  /// The full version of a hermetic toolchain's Python.
  public String python() {
    return version(ToolchainSpec.Component.PYTHON);
  }

  /// The version of glibc that its builds see, such as `2.28`.
  public String glibc() {
    return version(ToolchainSpec.Component.SYSROOT);
  }

  private String version(ToolchainSpec.Component component) {
    return packages.stream()
        .filter(pin -> pin.name().equals(component.packageName))
        .flatMap(one -> one.version().stream())
        .findFirst()
        .orElseThrow();
  }

  /// The packages as locks and records list them.
  public List<String> lines() {
    return packages.stream().map(CondaPackage::toString).toList();
  }
}
