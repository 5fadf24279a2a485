/// Copies a local project for use in the build sandbox. The copy includes the tracked files and git
/// history of the enclosing repository. It omits git credentials, hooks and the outputs of earlier
/// builds.
///
/// Start at [LocalProjectCheckout]. After a build, [PackedFileCheck] finds the private files in an
/// archive, and [ReleaseContents] finds the files that a release lacks. [WrappedBuild] does both
/// for `asaman.backend`.
package org.asaman.host.checkout;
