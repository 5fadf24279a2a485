package org.asaman.build.execution.sandbox;

/// Selects which `/proc` a sandbox mounts.
enum ProcfsMountMode {
  /// A fresh `/proc` that lists only the processes in the sandbox.
  PRIVATE,
  /// The host's `/proc`, for containers that forbid mounting a fresh one.
  HOST
}
