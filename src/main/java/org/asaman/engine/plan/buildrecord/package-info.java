/// Compares a wheel's build record with the user's locks and settings, and plans the wheel's
/// rebuild. A record is an unverified claim, so it supplies only the inputs that the user's files
/// do not specify.
///
/// Start at [UserLockFinder] and [ExpectedBuildInputs].
package org.asaman.engine.plan.buildrecord;
