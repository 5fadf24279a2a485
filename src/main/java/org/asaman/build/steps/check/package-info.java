/// Defines the interface for wheel checks, and contains the checks that also run outside a sync.
/// `WheelChecks` in the folder `sync` lists all checks in their order.
///
/// Start at [WheelCheck]. [NewWheelChecker] runs the checks of a wheel that was just built or
/// downloaded.
///
/// [MissingWheelFilesCheck] compares a wheel's file names with those of the published wheel, which
/// [PublishedWheelLister] downloads. `PublishedWheelCheck` in the folder `sync` reports the
/// differences. If the wheel has machine code, or other code than the published wheel,
/// [ImportCheck] imports it once its dependencies are available. If an import fails for lack of a
/// module, the test is repeated after all builds, with the wheels that provide that module.
///
/// Two checks tell the user what bundling libraries has changed:
///
/// - [BundledSystemLibraryCheck] reports the libraries that behave differently in a wheel, such as
///   OpenSSL. [KnownSystemLibrary] lists them. [SystemLibraryAdvice] uses the [WheelLinkGraph] to
///   find which of them the wheel can take from the system instead.
/// - [WheelSizeCheck] reports the wheels that are much larger than the published ones.
package org.asaman.build.steps.check;
