/// Runs `asaman verify`: chooses the checks for each wheel, schedules them and collects the
/// results.
///
/// Start at [WheelVerificationService].
package org.asaman.proof.service;
