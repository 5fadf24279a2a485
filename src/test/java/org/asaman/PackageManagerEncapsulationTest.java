package org.asaman;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that code specific to a package manager, such as Poetry or PDM, stays in the classes
/// named after that package manager.
class PackageManagerEncapsulationTest {
  private static final Path SOURCE_ROOT = Path.of("src/main/java/org/asaman");
  private static final Pattern PACKAGE_MANAGER_NAME =
      Pattern.compile("(?i)poetry|pdm|pipenv|pipfile|\"uv\\.lock\"");
  private static final Pattern ADAPTER_CLASS_NAME =
      Pattern.compile("Poetry|Pdm|Pipenv|Pipfile|(Uv|Pip)\\w+Adapter");

  /// The classes that are exempt from the ban on mentioning package managers such as Poetry,
  /// grouped by the reason for the exemption.
  private static final Map<String, List<String>> EXEMPT_CLASSES_BY_REASON =
      Map.of(
          "registers the adapters",
          List.of("PackageManager", "PackageManagerSettings", "EnvironmentAdapter"),
          "means the build backend",
          List.of(
              "BuildEnvironmentVariables",
              "AllowGeneratedSetupPyRule",
              "BuildBackendNameAndVersion",
              "PackagingTools",
              "NativeDependencyScanner",
              "FirstPartyProjectDetector",
              "AllowRewrittenTomlManifestRule",
              "StaticallyAnalyzedProject",
              "AllowUnusedSdistFileRule"),
          "parses Poetry's constraint syntax",
          List.of("OldLockDependencyWalker"),
          "recognizes the header of an exported requirements file",
          List.of("RequirementsReader"),
          "knows the endings of lock files",
          List.of("FileAccessTracker"),
          "has examples in its help",
          List.of("ServeCommand"));

  @Test
  void mentionsPoetryPdmAndPipenvOnlyInAdapterClasses() throws IOException {
    List<String> classNames = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCE_ROOT)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = String.valueOf(file.getFileName()).replace(".java", "");
        String code = Files.readString(file).replaceAll("(?m)(^| )//.*", "");
        if (!ADAPTER_CLASS_NAME.matcher(name).find() && PACKAGE_MANAGER_NAME.matcher(code).find()) {
          classNames.add(name);
        }
      }
    }
    assertThat(classNames)
        .as("classes that name a package manager; add a method to its adapter instead")
        .containsExactlyInAnyOrderElementsOf(
            EXEMPT_CLASSES_BY_REASON.values().stream().flatMap(List::stream).toList());
  }
}
