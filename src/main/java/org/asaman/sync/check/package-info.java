/// Lists all checks of a wheel, and implements the checks that need the plan of a sync.
///
/// Start at [WheelChecks].
package org.asaman.sync.check;
