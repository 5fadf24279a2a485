/// Turns a build request into one immutable plan per Python and platform. Planning finds the
/// interpreter and toolchain, selects the requirements that apply, and matches them against the
/// build lock. It builds nothing.
///
/// Start at [BuildPlanner]. [LockStatus] decides whether a build lock is outdated.
package org.asaman.engine.plan;
