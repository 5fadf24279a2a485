/// Copies the directory of a failed build into the cache, for `--keep-failed`.
///
/// Start at [FailedBuildCapture]. [FailedBuildCopier] decides which files to keep, and treats their
/// names, sizes and contents as untrusted. It sees them as [BuildFile] objects of two kinds:
///
/// - With Landlock or without a sandbox, they are on the host's disk ([HostBuildFile]).
/// - With bubblewrap or `unshare`, they exist only while the sandbox runs. [SandboxFileClient]
///   requests them from `engine/exec/file_server.py`, a resource that runs in the sandbox. That
///   script is not an input of the build action, so it does not affect the cache key.
package org.asaman.build.execution.failedbuild;
