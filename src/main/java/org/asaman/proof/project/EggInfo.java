package org.asaman.proof.project;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.FileTree;

/// What the uploader generated about a release: `PKG-INFO` and egg-info. It counts only where code
/// computes the metadata, and a comparison with the commit checks it.
public record EggInfo(
    PackageMetadataHeaders pkgInfo, List<Requires> requirements, List<String> entryPoints) {
  public static EggInfo of(Project project) {
    FileTree files = project.files();
    if (files instanceof CommitFiles) {
      return new EggInfo(new PackageMetadataHeaders(List.of()), List.of(), List.of());
    }
    PackageMetadataHeaders pkgInfo =
        PackageMetadataHeaders.parse(files.content("PKG-INFO").orElse(new byte[0]));
    Optional<String> folder =
        files.paths().stream()
            .filter(path -> project.mayUseSetuptools() && path.endsWith(".egg-info/PKG-INFO"))
            .map(FilePaths::folder)
            .filter(path -> isOf(project.release(), path))
            .min(Comparator.comparingInt(String::length));
    List<Requires> listed =
        pkgInfo.values("Requires-Dist").stream()
            .map(line -> Requires.parse(line.replace("\n", "")))
            .toList();
    return new EggInfo(
        pkgInfo,
        listed.isEmpty()
            ? Requires.ofEgg(folder.map(path -> files.text(path + "requires.txt")).orElse(""))
            : listed,
        EntryPoints.parseLeniently(
                folder.map(path -> files.text(path + "entry_points.txt")).orElse(""))
            .toList());
  }

  static boolean isOf(Release release, String folder) {
    return ProjectName.normalize(FilePaths.name(FilePaths.normal(folder)))
        .equals(release.name() + "-egg-info");
  }

  /// Fills in what the settings leave open.
  public Metadata complete(Metadata declared) {
    return new Metadata(
        declared.name(),
        declared.version(),
        declared
            .pythons()
            .or(() -> Requires.specifiers(String.join(",", pkgInfo.values("Requires-Python")))),
        complete(declared.requirements(), requirements)
            .plus(
                Declared.of(
                    requirements.stream()
                        .filter(line -> declared.openExtras() && line.isOptional())
                        .map(line -> line.when("extra != ''"))
                        .toList())),
        complete(declared.entryPoints(), entryPoints));
  }

  private static <T> Declared<T> complete(Declared<T> declared, List<T> stated) {
    return declared.open() ? declared.plus(Declared.of(stated)) : declared;
  }
}
