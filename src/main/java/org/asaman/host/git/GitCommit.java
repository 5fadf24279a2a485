package org.asaman.host.git;

import java.time.Instant;

/// The metadata of a git commit.
///
/// @param treeId the object id of the root tree
/// @param time the committer timestamp, which the committer can set to any value
public record GitCommit(String id, String treeId, Instant time) {}
