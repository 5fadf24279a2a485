package org.asaman.engine.source.git;

import java.time.Instant;

/// A commit, without its files.
///
/// @param tree the id of its root folder
/// @param time when it was committed, as its author says
public record GitCommit(String id, String tree, Instant time) {}
