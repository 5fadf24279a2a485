package org.asaman.proof.check.source;

import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.toml.Table;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.SdistTree;

/// Puts a commit's files where its backend packs them, if that is not where the project's folder
/// has them.
final class PackedLayout {
  private static final int MOST_INCLUDED = 200;

  private PackedLayout() {}

  static void apply(CommitFiles commit, SdistTree sdist) {
    Table settings = settings(commit);
    String backend = settings.at("build-system").textIfAny("build-backend").orElse("");
    if (backend.startsWith("hatchling")) {
      Table build = settings.at("tool.hatch.build");
      (build.at("targets.sdist").has("force-include") ? build.at("targets.sdist") : build)
          .at("force-include").pairs().entrySet().stream()
              .limit(MOST_INCLUDED)
              .forEach(entry -> commit.include(entry.getKey(), entry.getValue()));
    } else if (backend.startsWith("maturin")) {
      // The sdist starts at the folder that holds all crates. Its manifest tells which that is.
      String manifest = FilePaths.join(commit.folder(), manifest(settings));
      String packed = manifest(settings(sdist));
      FilePaths.above(commit.folder()).stream()
          .filter(top -> manifest.equals(top + FilePaths.normal(packed)))
          .findFirst()
          .ifPresent(
              top -> commit.moveTo(top, path -> !path.matches("Cargo\\.(toml|lock)|.*\\.rs")));
    }
  }

  private static String manifest(Table settings) {
    return settings.at("tool.maturin").textIfAny("manifest-path").orElse("Cargo.toml");
  }

  /// Whoever reads the project reports malformed settings.
  private static Table settings(FileTree files) {
    String text = files.text("pyproject.toml");
    try {
      return Table.parse("pyproject.toml", text, "");
    } catch (AsamanException _) {
      return Table.parse("pyproject.toml", "", "");
    }
  }
}
