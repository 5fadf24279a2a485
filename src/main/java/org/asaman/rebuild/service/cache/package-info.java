/// Caches verification results, so that a second `asaman verify` run does not repeat the work.
///
/// Start at [WheelRebuildResultCache].
///
/// `WheelToSdistComparisonCache` holds the results of quick checks. Raise
/// `FindingType.RULES_VERSION` when a rule gets stricter, so that caches and servers check again.
package org.asaman.rebuild.service.cache;
