package org.asaman.check.buildsystem;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.EntryPoints;

/// The package metadata stored in an sdist's `PKG-INFO` and `.egg-info` files.
///
/// The uploader can forge these files. They are therefore only a fallback for values that cannot be
/// read from the build settings, such as requirements that `setup.py` computes. The comparison with
/// the commit checks those values.
public record EggInfoMetadata(
    PackageMetadataHeaders pkgInfo,
    List<DeclaredRequirement> requirements,
    List<String> entryPoints) {
  public static EggInfoMetadata read(StaticallyAnalyzedProject project) {
    FileTree files = project.files();
    if (files instanceof CommitFileTree) {
      return new EggInfoMetadata(new PackageMetadataHeaders(List.of()), List.of(), List.of());
    }
    PackageMetadataHeaders pkgInfo =
        PackageMetadataHeaders.parse(files.readBytes("PKG-INFO").orElse(new byte[0]));
    Optional<String> eggInfoDirectory =
        files.paths().stream()
            .filter(path -> project.mayUseSetuptools() && path.endsWith(".egg-info/PKG-INFO"))
            .map(ArchiveMemberPaths::parentDirectory)
            .filter(path -> isEggInfoOfRelease(project.release(), path))
            .min(Comparator.comparingInt(String::length));
    List<DeclaredRequirement> requiresDist =
        pkgInfo.values("Requires-Dist").stream()
            .map(line -> DeclaredRequirement.parse(line.replace("\n", "")))
            .toList();
    return new EggInfoMetadata(
        pkgInfo,
        requiresDist.isEmpty()
            ? DeclaredRequirement.parseEggRequiresTxt(
                eggInfoDirectory.map(path -> files.readText(path + "requires.txt")).orElse(""))
            : requiresDist,
        EntryPoints.parseLeniently(
                eggInfoDirectory.map(path -> files.readText(path + "entry_points.txt")).orElse(""))
            .toList());
  }

  static boolean isEggInfoOfRelease(Release release, String eggInfoDirectory) {
    return ProjectName.normalize(
            ArchiveMemberPaths.fileName(ArchiveMemberPaths.normalize(eggInfoDirectory)))
        .equals(release.name() + "-egg-info");
  }

  /// Returns a copy of the metadata in which values computed at build time, such as dynamic
  /// dependencies, are filled in from `PKG-INFO` and `.egg-info`.
  public DeclaredProjectMetadata fillDynamicFields(DeclaredProjectMetadata declaredMetadata) {
    PartiallyKnownList<DeclaredRequirement> dynamicExtras =
        PartiallyKnownList.of(requirements)
            .filter(requirement -> declaredMetadata.hasDynamicExtras() && requirement.isOptional())
            .map(requirement -> requirement.withMarker("extra != ''"));
    String requiresPython = String.join(",", pkgInfo.values("Requires-Python"));
    return new DeclaredProjectMetadata(
        declaredMetadata.name(),
        declaredMetadata.version(),
        declaredMetadata
            .requiresPython()
            .or(() -> DeclaredRequirement.tryParseSpecifiers(requiresPython)),
        appendIfIncomplete(declaredMetadata.requirements(), requirements).plus(dynamicExtras),
        appendIfIncomplete(declaredMetadata.entryPoints(), entryPoints));
  }

  private static <T> PartiallyKnownList<T> appendIfIncomplete(
      PartiallyKnownList<T> declaredValues, List<T> generatedValues) {
    return declaredValues.mayHaveUnknownItems()
        ? declaredValues.plus(PartiallyKnownList.of(generatedValues))
        : declaredValues;
  }
}
