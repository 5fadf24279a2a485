/// Copies the directory of a failed build into the cache, for `--keep-failed`.
///
/// Start at [FailedBuildCapture]. [FailedBuildCopier] decides which files to keep, and treats their
/// names, sizes and contents as untrusted. It sees them as [BuildFile] objects of two kinds:
///
/// - With Landlock or without a sandbox, they are on the host's disk ([HostBuildFile]).
/// - With bubblewrap or `unshare`, they exist only while the sandbox runs. [SandboxFileClient] asks
///   `file_server.py` for them, a script in the resource directory `engine/exec` that runs in the
///   sandbox. That script is no input of an action.
package org.asaman.engine.execution.failedbuild;
