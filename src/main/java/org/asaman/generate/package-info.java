/// Runs `asaman-generate`, which writes or checks the verified file for existing wheels.
///
/// Start at [VerifiedFileWriter].
package org.asaman.generate;
