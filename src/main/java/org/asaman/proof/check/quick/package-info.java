/// Compares a wheel with its sdist without building it, for `asaman verify --quick`.
///
/// Start at [WheelToSdistComparer].
///
/// Every file of the wheel must get an origin. `PredictedWheelContents` says which file of the
/// sdist belongs at each path, and `HarmlessDifferenceRuleRegistry` judges what differs.
/// [AmbiguousModuleFinder] says whether this comparison can take the place of a failed build.
package org.asaman.proof.check.quick;
