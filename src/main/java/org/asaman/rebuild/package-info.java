/// Proves a wheel by building it again, and runs `asaman verify`.
///
/// Start at [org.asaman.rebuild.service.WheelVerificationService].
package org.asaman.rebuild;
