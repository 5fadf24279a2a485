package org.asaman.engine.execution.sandbox;

/// Which `/proc` a sandbox mounts.
enum ProcMount {
  /// A new one, which lists only the processes of the sandbox.
  PRIVATE,
  /// That of the host, for containers that forbid mounting a new one.
  HOST
}
