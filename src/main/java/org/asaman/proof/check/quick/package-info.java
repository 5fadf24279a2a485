/// Compares a wheel with its sdist without building it, for `asaman verify --quick`.
///
/// Start at [WheelToSdistComparer].
package org.asaman.proof.check.quick;
