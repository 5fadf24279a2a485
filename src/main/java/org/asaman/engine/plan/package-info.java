/// Turns a build request into one immutable plan per Python and platform. Planning finds the
/// interpreter and compilers, selects the requirements that apply, and looks them up in asaman's
/// lock file. It builds nothing.
///
/// Start at [BuildPlanner]. [BuildLockStalenessReport] decides whether a lock file is outdated.
package org.asaman.engine.plan;
