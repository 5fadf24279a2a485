/// Runs untrusted commands, either in a local sandbox or on a remote execution server.
///
/// Start at [org.asaman.engine.execution.action.BuildAction].
package org.asaman.engine.execution;
