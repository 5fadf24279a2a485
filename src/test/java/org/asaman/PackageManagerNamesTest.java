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

/// Keeps the knowledge of each package manager in the files that are named after it.
class PackageManagerNamesTest {
  private static final Path SOURCES = Path.of("src/main/java/org/asaman");
  private static final Pattern MANAGER =
      Pattern.compile("(?i)poetry|pdm|pipenv|pipfile|\"uv\\.lock\"");
  private static final Pattern OWN_FILE =
      Pattern.compile("Poetry|Pdm|Pipenv|Pipfile|(Uv|Pip)\\w+Adapter");

  /// The other classes whose code may name a manager, by reason.
  private static final Map<String, List<String>> EXCEPTIONS =
      Map.of(
          "registers the adapters",
              List.of("PackageManager", "PackageManagerSettings", "EnvironmentAdapter"),
          "means the build backend",
              List.of(
                  "BuildEnvironmentVariables",
                  "GeneratedSetupPyRule",
                  "Generator",
                  "FirstPartyProjectDetector",
                  "Manifests",
                  "Project",
                  "HarmlessStrayFileRule"),
          "parses Poetry's constraint syntax", List.of("OldLockDependencyWalker"),
          "recognizes the header of an exported requirements file", List.of("RequirementsReader"),
          "has examples in its help", List.of("ServeCommand"));

  @Test
  void onlyAdaptersNamePackageManagers() throws IOException {
    List<String> classes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = String.valueOf(file.getFileName()).replace(".java", "");
        String code = Files.readString(file).replaceAll("(?m)(^| )//.*", "");
        if (!OWN_FILE.matcher(name).find() && MANAGER.matcher(code).find()) {
          classes.add(name);
        }
      }
    }
    assertThat(classes)
        .as("classes that name a package manager; add a method to its adapter instead")
        .containsExactlyInAnyOrderElementsOf(
            EXCEPTIONS.values().stream().flatMap(List::stream).toList());
  }
}
