/// Models, generates and checks the verified file, which pins requirements to wheel hashes.
///
/// Start at [VerifiedFile] for the model, and at [VerifiedFileGenerator] for generating one.
///
/// Each built wheel has a [WheelComment] in the verified file, whose [WheelSeal] ties the wheel's
/// hash to the build lock. A wheel's build record is therefore needed only if the file has no such
/// comments, and to explain a wheel that differs from its rebuild. [VerifiedFileConverter] knows
/// the old forms of the file.
package org.asaman.sync.verifiedfile;
