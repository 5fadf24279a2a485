/// Compares a wheel with its sdist without building it, for `asaman verify --quick`.
///
/// Start at [WheelToSdistComparer].
///
/// Every file of the wheel must be traced to the sdist. `PredictedWheelContents` says which file of
/// the sdist belongs at each path, and `HarmlessDifferenceRuleRegistry` judges what differs.
/// [AmbiguousModuleFinder] decides whether this comparison is reliable enough to use when a rebuild
/// fails.
package org.asaman.check.quick;
