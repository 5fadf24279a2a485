/// Models the build lock (`*.build.toml`), which pins every input of the builds. Reads, validates,
/// writes, merges and compares such locks, treating their content as untrusted.
///
/// Start at [BuildLock] for the model, and at [BuildLockFile] for reading and writing.
///
/// Nobody reviews a build lock, so each of its fields is either derived or free. `lock-fields.txt`
/// in the tests classifies every key of [BuildLockTomlSchema].
///
/// - asaman computes a derived field again from the reviewed files, as in
///   `BuildLockStalenessReport` and `PinnedWheelValidator`.
/// - A free field is a choice, such as the version of a library. asaman checks the result of that
///   choice against the settings, as in `NativeLibraryVersionCheck` and `BuildToolAgeCheck`.
///
/// These classes refuse the pins that an edit could add to a lock, a build record or a recipe:
///
/// - `PinnedBuildToolValidator` checks build tools.
/// - `LockedDistributionVerifier` checks wheels and sdists.
/// - `CondaPinValidator` checks conda packages and environment variables.
/// - [LockedSettingsTamperCheck] checks the saved settings of uv and pip.
/// - `RebuildSettingsFileValidator` checks the rest of a recipe.
package org.asaman.build.lock.file;
