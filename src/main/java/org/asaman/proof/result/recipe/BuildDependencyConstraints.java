package org.asaman.proof.result.recipe;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.Requirement;

/// Constrains the build dependencies of a rebuild to the versions that the original build used.
public final class BuildDependencyConstraints {
  private BuildDependencyConstraints() {}

  public static SourcePackage addBuildConstraints(
      SourcePackage source, PublishedWheelRebuilder.ToolSelection buildDependencies) {
    // Pass the versions as constraints, so that they cannot override the source's build
    // requirements.
    return buildDependencies
            instanceof PublishedWheelRebuilder.ToolSelection.Resolved resolvedDependencies
        ? source.with(
            source
                .installer()
                .plus(
                    InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES,
                    resolvedDependencies.pins()))
        : source;
  }

  /// Returns the packages to install for a rebuild in addition to the source's
  /// `build-system.requires`.
  ///
  /// @param originalDependencies the build dependencies of the original build
  /// @param allowedExtraNames the names of the packages that may be taken from
  ///   `originalDependencies`, such as `wheel`
  static PublishedWheelRebuilder.ToolSelection selectExtraDependencies(
      SourcePackage source,
      PublishedWheelRebuilder.ToolSelection originalDependencies,
      Set<String> allowedExtraNames) {
    return originalDependencies
            instanceof
            PublishedWheelRebuilder.ToolSelection.Resolved(
                List<String> lockedRequirements,
                Instant cutoffTime)
        ? new PublishedWheelRebuilder.ToolSelection.Resolved(
            Stream.concat(
                    source.config().extraBuildRequires().stream(),
                    lockedRequirements.stream()
                        .filter(requirement ->
                            allowedExtraNames.contains(
                                Requirement.parse(requirement).name().value())))
                .toList(),
            cutoffTime)
        : originalDependencies;
  }
}
