/// Runs untrusted commands, either in a local sandbox or on a remote execution server.
///
/// Start at [org.asaman.build.execution.action.BuildAction].
package org.asaman.build.execution;
