/// Models, generates and checks the verified file, which pins requirements to wheel hashes.
///
/// Start at [VerifiedFile] for the model, and at [VerifiedFileGenerator] for generating one.
///
/// Each built wheel has a [WheelComment] in the verified file, whose [WheelSeal] ties the wheel's
/// hash to the build lock. So a build record is only output. It stands in for these comments in a
/// file that has none, and helps to explain a wheel that differs from its rebuild. [SealMigration]
/// completes the seals of older versions.
package org.asaman.sync.verifiedfile;
