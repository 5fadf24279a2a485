/// Checks that each change of the user's patches has reached the wheel.
///
/// Start at [PatchCheck].
///
/// A patch can apply cleanly and still have no effect on the wheel. For example, it changes a
/// `.pyx` file, but the build compiles the C file that the sdist has beside it. So [PatchEvidence]
/// looks for each changed file in the [WheelFiles]. If that is inconclusive, [RevertedBuildCheck]
/// builds the package without the change, and compares the two wheels. In a C file, it also reverts
/// each `#if` block separately ([ConditionalChanges]). If a change did not apply,
/// [SkippedFileCheck] builds the package without that file.
///
/// The wheel may have the patched file, and still run the old code. [DerivedFileFinder] looks for
/// copies and outputs of the unpatched file, by content ([CopyMatcher]) and by name
/// ([OutputNames]). [PatchedFile] detects whether a later patch has undone a change.
///
/// The [PatchCheckResult] lists what is missing, and is cached for the wheel. [PatchCheckReporter]
/// turns it into warnings and errors.
package org.asaman.build.steps.patch;
