package org.asaman.build.steps.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.PyprojectBuildSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CrossPythonWheelCacheTest {
  private static SourcePackage source(String content) {
    return new SourcePackage(
        ProjectName.of("demo"),
        Version.parse("1.0"),
        new SourcePackage.SdistFile(
            "demo-1.0.tar.gz", Digest.ofUtf8(content), Optional.empty(), Optional.empty()),
        Digest.ofUtf8("tree of " + content),
        Optional.empty(),
        new PyprojectBuildSystem(List.of(), "own", List.of(), /* canonical= */ false),
        new CargoFilePaths(List.of(), List.of(), List.of()),
        List.of(),
        OutdatedCythonFiles.NONE,
        PackageBuildConfig.NONE,
        Optional.empty(),
        SourcePackage.Kind.ARCHIVE,
        PackagePins.NONE,
        InstallerBuildSettings.NONE);
  }

  private static PackageBuildOutcome.Wheel wheel(String tags) {
    return PackageBuildOutcome.Wheel.unchecked(
        "demo",
        "1.0",
        Path.of("wheels/demo-1.0-" + tags + ".whl"),
        Digest.ofUtf8(tags),
        Digest.ofUtf8(tags));
  }

  private static Supplier<Set<WheelTag>> tags(String... tags) {
    return () ->
        Set.copyOf(List.of(tags).stream().map(tag -> WheelTag.parseSet(tag).first()).toList());
  }

  private static final Supplier<Set<WheelTag>> PYTHON_312_TAGS =
      tags(
          "cp312-cp312-linux_x86_64",
          "cp312-abi3-linux_x86_64",
          "cp39-abi3-linux_x86_64",
          "py3-none-any");

  @ParameterizedTest
  @CsvSource({
    "py3-none-any, true",
    "py2.py3-none-any, true",
    "cp39-abi3-linux_x86_64, true",
    "cp313-abi3-linux_x86_64, false",
    "cp311-cp311-linux_x86_64, false",
    "cp312-cp312t-linux_x86_64, false"
  })
  void reusesOnlyWheelsWithCompatibleTags(String tags, boolean isCompatible) {
    CrossPythonWheelCache wheels = new CrossPythonWheelCache();
    wheels.add(source("a"), wheel(tags));
    assertThat(wheels.find(source("a"), PYTHON_312_TAGS).isPresent()).isEqualTo(isCompatible);
  }

  @Test
  void doesNotReuseWheelBuiltFromDifferentSdist() {
    CrossPythonWheelCache wheels = new CrossPythonWheelCache();
    wheels.add(source("a"), wheel("py3-none-any"));
    assertThat(wheels.find(source("b"), PYTHON_312_TAGS)).isEmpty();
  }

  @Test
  void skipsCompatibilityCheckIfThereIsNoWheelToReuse() {
    Supplier<Set<WheelTag>> failingSupplier =
        () -> {
          throw new AssertionError("asked");
        };
    assertThat(new CrossPythonWheelCache().find(source("a"), failingSupplier)).isEmpty();
  }
}
