/// Caches verification results, so that a second `asaman verify` run does not repeat the work.
///
/// Start at [WheelRebuildResultCache].
package org.asaman.proof.service.cache;
