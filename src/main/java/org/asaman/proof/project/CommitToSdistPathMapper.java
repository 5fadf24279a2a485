package org.asaman.proof.project;

import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.SdistFileTree;

/// Puts a commit's files where its backend packs them, if that is not where the project's folder
/// has them.
public final class CommitToSdistPathMapper {
  private static final int MOST_INCLUDED = 200;

  private CommitToSdistPathMapper() {}

  public static void apply(CommitFileTree commit, SdistFileTree sdist) {
    TomlTableReader settings = settings(commit, "pyproject.toml");
    String backend = settings.tableAt("build-system").optionalString("build-backend").orElse("");
    if (backend.startsWith("hatchling")) {
      TomlTableReader build =
          HatchlingBackendSimulator.section(settings(commit, "hatch.toml"), settings, "build");
      (build.tableAt("targets.sdist").has("force-include") ? build.tableAt("targets.sdist") : build)
          .tableAt("force-include").toStringMap().entrySet().stream()
              .limit(MOST_INCLUDED)
              .forEach(entry -> commit.include(entry.getKey(), entry.getValue()));
    } else if (backend.startsWith("maturin")) {
      // The sdist starts at the folder that holds all crates. Its manifest tells which that is.
      String manifest =
          ArchiveMemberPaths.join(
              commit.folder(), MaturinBackendSimulator.manifest(settings).orElse("Cargo.toml"));
      String packed =
          MaturinBackendSimulator.manifest(settings(sdist, "pyproject.toml")).orElse("Cargo.toml");
      ArchiveMemberPaths.above(commit.folder()).stream()
          .filter(top -> manifest.equals(top + ArchiveMemberPaths.normal(packed)))
          .findFirst()
          .ifPresent(
              top -> commit.moveTo(top, path -> !path.matches("Cargo\\.(toml|lock)|.*\\.rs")));
    }
  }

  /// Whoever reads the project reports malformed settings.
  private static TomlTableReader settings(FileTree files, String path) {
    String text = files.text(path);
    try {
      return TomlTableReader.parse(path, text);
    } catch (AsamanException _) {
      return TomlTableReader.parse(path, "");
    }
  }
}
