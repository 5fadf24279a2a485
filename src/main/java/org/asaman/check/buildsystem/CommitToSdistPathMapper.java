package org.asaman.check.buildsystem;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.toml.TomlTableReader;

/// Maps the files of a commit to their paths in the sdist, for backends that relocate files when
/// building an sdist (hatchling and maturin).
public final class CommitToSdistPathMapper {
  private static final int MAX_FORCE_INCLUDE_ENTRIES = 200;

  private CommitToSdistPathMapper() {}

  public static void remapCommitPaths(CommitFileTree commit, SdistFileTree sdist) {
    TomlTableReader pyproject = readTomlOrEmpty(commit, "pyproject.toml");
    String backend = pyproject.tableAt("build-system").optionalString("build-backend").orElse("");
    if (backend.startsWith("hatchling")) {
      TomlTableReader buildSettings =
          HatchlingBackendSimulator.readHatchSection(
              readTomlOrEmpty(commit, "hatch.toml"), pyproject, "build");
      (buildSettings.tableAt("targets.sdist").has("force-include")
              ? buildSettings.tableAt("targets.sdist")
              : buildSettings)
          .tableAt("force-include").toStringMap().entrySet().stream()
              .limit(MAX_FORCE_INCLUDE_ENTRIES)
              .forEach(entry -> commit.includeAtPath(entry.getKey(), entry.getValue()));
    } else if (backend.startsWith("maturin")) {
      // The root of a maturin sdist is the directory that contains all crates. Find that directory
      // by comparing the `Cargo.toml` paths in the commit and the sdist.
      String commitManifestPath =
          ArchiveMemberPaths.join(
              commit.projectDirectory(),
              MaturinBackendSimulator.findConfiguredManifestPath(pyproject).orElse("Cargo.toml"));
      String sdistManifestPath =
          MaturinBackendSimulator.findConfiguredManifestPath(
                  readTomlOrEmpty(sdist, "pyproject.toml"))
              .orElse("Cargo.toml");
      ArchiveMemberPaths.ancestorDirectories(commit.projectDirectory()).stream()
          .filter(sdistRoot ->
              commitManifestPath.equals(
                  sdistRoot + ArchiveMemberPaths.normalize(sdistManifestPath)))
          .findFirst()
          .ifPresent(sdistRoot ->
              commit.moveRootTo(sdistRoot, path -> !path.matches("Cargo\\.(toml|lock)|.*\\.rs")));
    }
  }

  /// Whether a project directory with these paths has no package, so that a release job must
  /// assemble it from other directories of the repository.
  public static boolean hasOnlyBuildFiles(Stream<String> paths) {
    return paths.noneMatch(
        path -> path.contains("/") || (path.endsWith(".py") && !path.equals("setup.py")));
  }

  /// If [#hasOnlyBuildFiles], takes each top-level directory of the release from the nearest parent
  /// directory that has it, if the build files name that directory.
  public static void addDirectoriesOfParents(CommitFileTree commit, FileTree release) {
    if (commit.projectDirectory().isEmpty() || !hasOnlyBuildFiles(commit.paths().stream())) {
      return;
    }
    String settings =
        commit.paths().stream().map(commit::readText).collect(Collectors.joining("\n"));
    int depth = commit.projectDirectory().split("/", -1).length - 1;
    for (String directory :
        release.paths().stream()
            .map(ArchiveMemberPaths::topLevelDirectory)
            .filter(name -> !name.isEmpty())
            .distinct()
            .filter(name -> settings.contains(ArchiveMemberPaths.normalize(name)))
            .toList()) {
      for (int up = 1; up <= depth && !commit.hasDirectory(directory); up++) {
        commit.includeAtPath("../".repeat(up) + directory, directory);
      }
    }
  }

  /// Parses a TOML file, returning an empty table if the file is malformed. The syntax error is
  /// reported later, when the project is analyzed.
  private static TomlTableReader readTomlOrEmpty(FileTree files, String path) {
    String text = files.readText(path);
    return ExceptionTranslator.tryGet(() -> TomlTableReader.parse(path, text))
        .orElseGet(() -> TomlTableReader.parse(path, ""));
  }
}
