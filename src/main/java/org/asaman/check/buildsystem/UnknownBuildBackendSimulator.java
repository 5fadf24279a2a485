package org.asaman.check.buildsystem;

import java.util.List;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.formats.problem.Hint;

/// Predicts the wheel contents of a project whose build backend asaman does not recognize. Looks
/// for packages in the usual locations, such as `src`.
final class UnknownBuildBackendSimulator implements BuildBackendSimulator {
  static final String BACKEND_NAME = "unknown";

  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    context.buildScripts().addEntryScript("setup.py");
    PythonPackageAutoDiscovery.addDiscoveredPackages(context);
    return context.readProjectTable();
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    return List.of();
  }
}
