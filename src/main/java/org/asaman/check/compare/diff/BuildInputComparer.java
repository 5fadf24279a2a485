package org.asaman.check.compare.diff;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.buildrecord.BuildRecord;

/// Compares the recorded inputs of two builds, such as the interpreter, the compilers and the build
/// dependencies.
public final class BuildInputComparer {
  private static final int MAX_DIFFERENCES = 1000;

  private static final String WINDOWS_DESCRIPTION =
      "Windows: names ignore case, and tools that are not Python lose executable bits";

  private record InputKey(BuildDifferenceCause category, String name) {}

  /// The value of each build input, such as `gcc 14.2` for the input `cc`.
  private final SortedMap<InputKey, String> inputs =
      new TreeMap<>(Comparator.comparing(InputKey::category).thenComparing(InputKey::name));

  private BuildInputComparer(BuildRecord record) {
    BuildRecord.Inputs recordedInputs = record.inputs();
    addInput(
        BuildDifferenceCause.INTERPRETER,
        "implementation",
        recordedInputs.python().implementation());
    addInput(BuildDifferenceCause.INTERPRETER, "version", recordedInputs.python().version());
    addInput(BuildDifferenceCause.INTERPRETER, "fingerprint", record.run().interpreter());
    addInput(
        BuildDifferenceCause.INTERPRETER,
        "system",
        record.run().platform().startsWith("win") ? WINDOWS_DESCRIPTION : "");
    recordedInputs.toolchain().forEach(this::addToolchainLine);
    recordedInputs
        .pinnedToolchain()
        .ifPresent(pinned -> {
          addInput(BuildDifferenceCause.TOOLCHAIN, "pinned", pinned.spec());
          addPackageLines(BuildDifferenceCause.TOOLCHAIN, "", pinned.packages());
        });
    recordedInputs
        .root()
        .ifPresent(root -> {
          addInput(BuildDifferenceCause.TOOLCHAIN, "root", root.digest());
          addPackageLines(BuildDifferenceCause.SYSTEM_PACKAGE, "", root.packages());
        });
    for (BuildRecord.Requirement requirement : recordedInputs.buildRequirements()) {
      String description =
          requirement.version() + " " + requirement.filename() + " " + requirement.sha256();
      addInput(BuildDifferenceCause.BUILD_REQUIREMENT, requirement.name(), description);
    }
    addPackageLines(BuildDifferenceCause.BUILD_REQUIREMENT, "crate ", recordedInputs.crates());
    addSourceInput("sdist", recordedInputs.sdist().sha256());
    BuildRecord.BuildSystem buildSystem = recordedInputs.buildSystem();
    addSourceInput("build-backend", buildSystem.buildBackend());
    addSourceInput("backend-path", String.join(", ", buildSystem.backendPath()));
    addSourceInput("requires", String.join(", ", buildSystem.requires()));
    addSourceInput("dynamic-requires", String.join(", ", buildSystem.dynamicRequires()));
    buildSystem
        .configSettings()
        .forEach(
            (name, values) -> addSourceInput("config-settings " + name, String.join(", ", values)));
    addSourceInput("settings", String.join("; ", buildSystem.settings()));
    addSourceInput("network", recordedInputs.network() ? "allowed" : "");
    addSourceInput("source-date-epoch", Long.toString(recordedInputs.sourceDateEpoch()));
    recordedInputs
        .environment()
        .forEach((name, value) -> addSourceInput("environment " + name, value));
    recordedInputs.repair().ifPresent(this::addRepairInputs);
  }

  /// Parses a line that describes a compiler or system package, such as `cc: gcc 14.2`, and stores
  /// it as a build input.
  private void addToolchainLine(String line) {
    String[] nameAndValue = line.split(": ", 2);
    String value = nameAndValue.length > 1 ? nameAndValue[1].strip() : "";
    if (nameAndValue[0].equals("packages")) {
      addPackageLines(BuildDifferenceCause.SYSTEM_PACKAGE, "", List.of(value));
    } else {
      addInput(BuildDifferenceCause.TOOLCHAIN, nameAndValue[0], value);
    }
  }

  private void addPackageLines(BuildDifferenceCause category, String prefix, List<String> lines) {
    for (String line : lines) {
      String[] nameAndValue = line.split(" ", 2);
      addInput(category, prefix + nameAndValue[0], nameAndValue[nameAndValue.length - 1]);
    }
  }

  /// Adds the details of an `auditwheel repair` run to [#inputs]: program versions, options and
  /// bundled libraries.
  private void addRepairInputs(BuildRecord.Repair repair) {
    for (BuildRecord.Requirement tool : repair.tools()) {
      addInput(BuildDifferenceCause.TOOLCHAIN, tool.name(), tool.version() + " " + tool.sha256());
    }
    for (BuildRecord.Graft bundledLibrary : repair.grafted()) {
      String name =
          bundledLibrary.owner().map(BuildRecord.Owner::name).orElse(bundledLibrary.path());
      String version = bundledLibrary.owner().map(owner -> owner.version() + " ").orElse("");
      addInput(BuildDifferenceCause.SYSTEM_PACKAGE, name, version + bundledLibrary.sha256());
    }
    addSourceInput("repair asked", repair.asked().orElse(""));
    addSourceInput("repair strip", Boolean.toString(repair.strip()));
  }

  private void addSourceInput(String name, String value) {
    addInput(BuildDifferenceCause.SOURCE, name, value);
  }

  private void addInput(BuildDifferenceCause category, String name, String value) {
    inputs.merge(
        new InputKey(category, name), value, (oldValue, newValue) -> oldValue + "; " + newValue);
  }

  /// Returns the inputs that differ between two builds, sorted by category and name.
  public static List<BuildInputDifference> findDifferences(BuildRecord left, BuildRecord right) {
    SortedMap<InputKey, String> leftInputs = new BuildInputComparer(left).inputs;
    SortedMap<InputKey, String> rightInputs = new BuildInputComparer(right).inputs;
    SortedMap<InputKey, String> allInputs = new TreeMap<>(leftInputs);
    allInputs.putAll(rightInputs);
    List<BuildInputDifference> differences = new ArrayList<>();
    for (InputKey key : allInputs.keySet()) {
      String leftText = leftInputs.getOrDefault(key, "");
      String rightText = rightInputs.getOrDefault(key, "");
      if (!leftText.equals(rightText) && differences.size() < MAX_DIFFERENCES) {
        DifferenceSnippets snippets = DifferenceSnippets.of(leftText, rightText);
        String displayName = DifferenceSnippets.abbreviate(key.name());
        differences.add(
            new BuildInputDifference(
                key.category(), displayName, snippets.left(), snippets.right()));
      }
    }
    return differences;
  }
}
