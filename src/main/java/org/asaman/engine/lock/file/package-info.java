/// Models the build lock (`*.build.toml`), which pins every input of the builds. Reads, validates,
/// writes, merges and compares such locks, treating their content as untrusted.
///
/// Start at [BuildLock] for the model, and at [BuildLockFile] for reading and writing.
package org.asaman.engine.lock.file;
