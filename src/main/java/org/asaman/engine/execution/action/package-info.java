/// Models a build as an action of Bazel's Remote Execution API (REAPI): a command, its input files,
/// and settings such as network access. The digest of an action is its cache key. The same action
/// can run locally or on a server.
///
/// Start at [BuildAction] and [BuildActionExecutor].
package org.asaman.engine.execution.action;
