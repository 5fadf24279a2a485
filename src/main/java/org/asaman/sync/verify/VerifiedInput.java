package org.asaman.sync.verify;

import java.util.Optional;
import java.util.Set;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.render.GeneratedFiles;

/// One input of an output folder, after its wheels were rebuilt.
///
/// @param files what its generated files must say; empty if a wheel's failure leaves that open
/// @param wheelNames the files of the folder that got a result
record VerifiedInput(SyncPlan plan, Optional<GeneratedFiles> files, Set<String> wheelNames) {}
