package org.asaman.proof.evidence;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.crates.Crate;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.engine.toolchain.WrapFile;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.proof.recipe.Recipe;

/// A wheel of an application, with what its lock or its record says about its build.
///
/// @param toolchain the packages of conda-forge in its build environment
/// @param wraps the archives that Meson got for it
/// @param grafts the bundled files whose package is known
/// @param isPublished whether it is the published wheel, which the user did not build
public record ShippedWheel(
    Part wheel,
    Optional<Recipe.ListedFile> sdist,
    List<Part> tools,
    List<CondaPackage> toolchain,
    List<Crate> crates,
    List<WrapFile> wraps,
    List<BuildRecord.Graft> grafts,
    boolean isPublished) {
  /// A wheel of which nobody knows how it was built.
  public static ShippedWheel withoutBuild(Part wheel, boolean isPublished) {
    return new ShippedWheel(
        wheel,
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        isPublished);
  }
}
