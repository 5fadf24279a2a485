package org.asaman.proof.result.recipe;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.Requirement;

/// Makes a rebuild use the same build dependency versions as the original build. The versions are
/// passed as constraints, so they cannot override the source's build requirements.
public final class BuildDependencyConstraints {
  private BuildDependencyConstraints() {}

  public static SourcePackage addBuildConstraints(
      SourcePackage source, PublishedWheelRebuilder.ToolSelection buildDependencies) {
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
  /// @param allowedExtraNames which of those may be installed even if the source does not require
  ///   them, such as `wheel`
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
