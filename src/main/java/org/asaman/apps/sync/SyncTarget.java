package org.asaman.apps.sync;

import java.util.Map;
import java.util.Optional;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.formats.requirements.RequirementLine;

/// One Python on one platform of the settings, with the lines that apply to it.
///
/// @param status empty without a lock that can be read

record SyncTarget(
    LockedInterpreter python,
    RequirementsInput input,
    Map<String, String> markers,
    Optional<LockStatus> status) {
  PythonTarget key() {
    return python.target();
  }

  boolean takesPublished(RequirementLine line, SyncRequest request) {
    return input.takesPublished(line, request.build().packages(), key().platform());
  }

  BuildLock lock() {
    return status.orElseThrow().lock();
  }
}
