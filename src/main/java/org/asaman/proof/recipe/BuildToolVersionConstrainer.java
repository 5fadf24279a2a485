package org.asaman.proof.recipe;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.Requirement;

/// The versions of build tools that a wheel or an earlier build names. They are constraints, so
/// they override no requirement of the source.
public final class BuildToolVersionConstrainer {
  private BuildToolVersionConstrainer() {}

  public static SourcePackage addBuildConstraints(
      SourcePackage source, PublishedWheelRebuilder.ToolSelection tools) {
    return tools instanceof PublishedWheelRebuilder.ToolSelection.Resolved resolvedTools
        ? source.with(
            source
                .installer()
                .plus(
                    InstallerBuildSettings.Kind.BUILD_CONSTRAINT_DEPENDENCIES,
                    resolvedTools.pins()))
        : source;
  }

  /// What is installed beside the source's requirements: the user's tools, and those
  /// `allowedToolNames`.
  static PublishedWheelRebuilder.ToolSelection selectAdditionalTools(
      SourcePackage source,
      PublishedWheelRebuilder.ToolSelection tools,
      Set<String> allowedToolNames) {
    return tools
            instanceof
            PublishedWheelRebuilder.ToolSelection.Resolved(
                List<String> lockedRequirements,
                Instant cutoffTime)
        ? new PublishedWheelRebuilder.ToolSelection.Resolved(
            Stream.concat(
                    source.config().extraBuildRequires().stream(),
                    lockedRequirements.stream()
                        .filter(requirement ->
                            allowedToolNames.contains(
                                Requirement.parse(requirement).name().value())))
                .toList(),
            cutoffTime)
        : tools;
  }
}
