/// Caches the results of checks, so that a second run does not repeat them.
///
/// Start at [RebuildCheckResultCache].
package org.asaman.proof.service.cache;
