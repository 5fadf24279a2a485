package org.asaman.apps.sync;

import java.util.Map;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.plan.RequirementsInput;

/// One Python of the lock, with the lines that apply to it.
record SyncTarget(BuildLock lock, RequirementsInput input, Map<String, String> markers) {}
