/// Models a build as an action of the Remote Execution API (REAPI): a command, a Merkle tree of
/// inputs, and platform properties. The digest of an action is its cache key, and the same action
/// can run locally or on a server.
///
/// Start at [Action] and [ActionExecutor].
package org.asaman.engine.execution.action;
