package org.asaman.sync.verify;

import java.util.Optional;
import java.util.Set;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.render.GeneratedFiles;

/// One input of an output folder, after its wheels were rebuilt.
///
/// @param files the expected generated files; empty if a wheel failed
/// @param wheelNames the files of the folder that got a result
/// @param outsideGit whether a sync would fetch whatever the verified file lists
record RebuildResult(
    SyncProject project,
    Optional<GeneratedFiles> files,
    Set<String> wheelNames,
    boolean outsideGit) {}
