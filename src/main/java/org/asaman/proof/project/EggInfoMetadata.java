package org.asaman.proof.project;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileTree;

/// What the uploader generated about a release: `PKG-INFO` and egg-info. It counts only where code
/// computes the metadata, and a comparison with the commit checks it.
public record EggInfoMetadata(
    PackageMetadataHeaders pkgInfo,
    List<DeclaredRequirement> requirements,
    List<String> entryPoints) {
  public static EggInfoMetadata of(StaticallyAnalyzedProject project) {
    FileTree files = project.files();
    if (files instanceof CommitFileTree) {
      return new EggInfoMetadata(new PackageMetadataHeaders(List.of()), List.of(), List.of());
    }
    PackageMetadataHeaders pkgInfo =
        PackageMetadataHeaders.parse(files.content("PKG-INFO").orElse(new byte[0]));
    Optional<String> folder =
        files.paths().stream()
            .filter(path -> project.mayUseSetuptools() && path.endsWith(".egg-info/PKG-INFO"))
            .map(ArchiveMemberPaths::folder)
            .filter(path -> isOf(project.release(), path))
            .min(Comparator.comparingInt(String::length));
    List<DeclaredRequirement> listed =
        pkgInfo.values("Requires-Dist").stream()
            .map(line -> DeclaredRequirement.parse(line.replace("\n", "")))
            .toList();
    return new EggInfoMetadata(
        pkgInfo,
        listed.isEmpty()
            ? DeclaredRequirement.ofEgg(
                folder.map(path -> files.text(path + "requires.txt")).orElse(""))
            : listed,
        EntryPoints.parseLeniently(
                folder.map(path -> files.text(path + "entry_points.txt")).orElse(""))
            .toList());
  }

  static boolean isOf(Release release, String folder) {
    return ProjectName.normalize(ArchiveMemberPaths.name(ArchiveMemberPaths.normal(folder)))
        .equals(release.name() + "-egg-info");
  }

  /// Fills in what the settings leave open.
  public DeclaredProjectMetadata complete(DeclaredProjectMetadata declared) {
    return new DeclaredProjectMetadata(
        declared.name(),
        declared.version(),
        declared
            .pythons()
            .or(() ->
                DeclaredRequirement.specifiers(
                    String.join(",", pkgInfo.values("Requires-Python")))),
        complete(declared.requirements(), requirements)
            .plus(
                PartiallyKnownList.of(
                    requirements.stream()
                        .filter(line -> declared.openExtras() && line.isOptional())
                        .map(line -> line.when("extra != ''"))
                        .toList())),
        complete(declared.entryPoints(), entryPoints));
  }

  private static <T> PartiallyKnownList<T> complete(
      PartiallyKnownList<T> declared, List<T> stated) {
    return declared.open() ? declared.plus(PartiallyKnownList.of(stated)) : declared;
  }
}
