package org.asaman.sync.build;

import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.SingleTargetBuildPlan;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;

/// What a command does with the builds of [BuildStep]. A sync keeps their wheels, and `verify
/// wheels` compares them with the project's.
public interface BuildPurpose {
  /// Called before the first download.
  default void beforeDownloads() throws InterruptedException {}

  /// Called before the first build, with a request that has the exact Python versions.
  default void beforeBuilds(SyncProject project, SyncRequest request) {}

  /// Whether a build fails if the index does not confirm its pins.
  boolean isStrict();

  /// Whether the engine should build or download this wheel.
  boolean needs(PlannedWheel planned);

  /// Returns the options of one target's builds, which choose its Python.
  BuildRequest request(SyncPlan plan, SyncTarget target);

  /// Returns what receives the wheels that `python` is about to build.
  SingleTargetBuildPlan.Destination destination(
      SyncPlan plan, SyncTarget target, PythonInterpreter python);
}
