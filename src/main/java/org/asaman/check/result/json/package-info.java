/// Converts verification results to and from the JSON that reports, caches and the server store.
///
/// Start at [WheelVerificationResultJson].
package org.asaman.check.result.json;
