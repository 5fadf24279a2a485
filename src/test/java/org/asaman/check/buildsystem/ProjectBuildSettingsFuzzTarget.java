package org.asaman.check.buildsystem;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.RequirementSetComparer;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// A fuzz target that analyzes a small Python project, using the fuzzer's input as one build
/// configuration file.
public final class ProjectBuildSettingsFuzzTarget {
  private ProjectBuildSettingsFuzzTarget() {}

  private record InMemoryFileTree(TreeMap<String, byte[]> files) implements FileTree {
    @Override
    public boolean isExecutable(String path) {
      return false;
    }

    @Override
    public boolean isSymlink(String path) {
      return false;
    }

    @Override
    public NavigableSet<String> paths() {
      return files.navigableKeySet();
    }

    @Override
    public FileContentFingerprint fingerprint(String path) {
      return FileContentFingerprint.of(files.get(path));
    }

    @Override
    public Optional<byte[]> readBytes(String path, int maxBytes) {
      return Optional.ofNullable(files.get(path));
    }
  }

  public static void read(String configFileName, byte[] data) {
    DeclaredProjectMetadata metadata = analyzeProject(Map.of(configFileName, data)).metadata();
    List<DeclaredRequirement> requirements = metadata.requirements().possibleItems();
    var _ =
        new RequirementSetComparer(
                requirements.stream().skip(1).toList(),
                ProjectName.of("demo"),
                metadata.requiresPython())
            .findWithoutEquivalent(requirements);
  }

  static StaticallyAnalyzedProject analyzeProject(Map<String, byte[]> configFiles) {
    TreeMap<String, byte[]> files = new TreeMap<>();
    for (String path :
        List.of(
            "demo/__init__.py",
            "demo/a.txt",
            "demo/sub/__init__.py",
            "tests/__init__.py",
            "requirements.txt")) {
      files.put(path, "a>=1 # why\n".getBytes(UTF_8));
    }
    files.put(
        "setup.cfg", "[options]\npackages = find:\ninclude_package_data = true\n".getBytes(UTF_8));
    files.putAll(configFiles);
    return StaticallyAnalyzedProject.analyze(
        new InMemoryFileTree(files), Release.parse("demo==1.0"));
  }
}
