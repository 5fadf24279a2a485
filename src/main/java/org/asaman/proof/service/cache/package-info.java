/// Caches the results of checks, so that a second run does not repeat them.
///
/// Start at [WheelRebuildResultCache].
package org.asaman.proof.service.cache;
