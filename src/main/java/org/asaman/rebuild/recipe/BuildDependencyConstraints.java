package org.asaman.rebuild.recipe;

import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.Requirement;

/// Constrains the build dependencies of a rebuild to the versions that the original build used.
public final class BuildDependencyConstraints {
  private BuildDependencyConstraints() {}

  public static SourcePackage addBuildConstraints(
      SourcePackage source, PublishedWheelRebuilder.ToolSelection buildDependencies) {
    // Pass the versions as constraints, so that they cannot override the source's build
    // requirements.
    if (!(buildDependencies instanceof PublishedWheelRebuilder.ToolSelection.Resolved resolved)) {
      return source;
    }
    InstallerBuildSettings.Kind kind = InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES;
    return source.with(source.installer().plus(kind, resolved.pins()));
  }

  /// Returns the packages to install for a rebuild in addition to the source's
  /// `build-system.requires`.
  ///
  /// @param originalDependencies the build dependencies of the original build
  /// @param allowedExtraNames the names of the packages that may be taken from
  ///   `originalDependencies`, such as `wheel`
  public static PublishedWheelRebuilder.ToolSelection selectExtraDependencies(
      SourcePackage source,
      PublishedWheelRebuilder.ToolSelection originalDependencies,
      Set<String> allowedExtraNames) {
    if (!(originalDependencies
        instanceof PublishedWheelRebuilder.ToolSelection.Resolved resolved)) {
      return originalDependencies;
    }
    Stream<String> allowedPins =
        resolved.pins().stream()
            .filter(pin -> allowedExtraNames.contains(Requirement.parse(pin).name().value()));
    return new PublishedWheelRebuilder.ToolSelection.Resolved(
        Stream.concat(source.config().extraBuildRequires().stream(), allowedPins).toList(),
        resolved.cutoff());
  }
}
