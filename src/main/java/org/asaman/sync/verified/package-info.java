/// Models, generates and checks the verified file, which pins requirements to wheel hashes.
///
/// Start at [VerifiedFile] for the model, and at [VerifiedFileGenerator] for generating one.
package org.asaman.sync.verified;
