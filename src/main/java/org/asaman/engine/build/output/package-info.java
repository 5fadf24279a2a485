/// Checks built wheels, and writes them to the output folder with their build records
/// (`*.build.json`).
///
/// Start at [ValidatingWheelWriter].
///
/// The writer compares a wheel's file names with those of the published wheel
/// ([MissingWheelFilesCheck], [PublishedWheelLister]). [WheelContentCheck] compares the entry
/// points, the requirements and the reported version, and finds the code that only the build has
/// made. If the wheel has such code, or machine code, `WheelLoadChecker` imports it once its
/// dependencies are there. If that test misses a module, it is repeated after all builds, with the
/// wheels that have the module.
///
/// Two checks tell the user what bundling libraries has changed:
///
/// - [BundledSystemLibraryCheck] notes the libraries that behave differently in a wheel, such as
///   OpenSSL. [KnownSystemLibrary] lists them. [SystemLibraryAdvice] uses the [WheelLinkGraph] to
///   find which of them the wheel can take from the system instead.
/// - [WheelSizeCheck] notes the wheels that are much larger than the published ones.
///
/// [LastBuildResultCache] skips an `asaman build` in which nothing has changed.
package org.asaman.engine.build.output;
