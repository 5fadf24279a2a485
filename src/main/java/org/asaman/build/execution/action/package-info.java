/// Models a build as an action of Bazel's Remote Execution API (REAPI): a command, its input files,
/// and settings such as network access. The digest of an action is its cache key. The same action
/// can run locally or on a server.
///
/// Start at [BuildAction] and [BuildActionExecutor].
///
/// An action names every input file by its digest, but only a build server needs each file as a
/// separate blob. So archives stay whole for a local build ([LazyBuildInputDirectory]). For
/// example, a source is one `UncompressedSdistTarball` that the sandbox unpacks.
package org.asaman.build.execution.action;
