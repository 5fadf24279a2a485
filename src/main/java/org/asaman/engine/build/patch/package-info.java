/// Checks that each change of the user's patches has reached the wheel.
///
/// Start at [PatchCheck].
///
/// A patch can apply cleanly and still have no effect on the wheel. For example, it changes a
/// `.pyx` file, but the build compiles the C file that the sdist has beside it. So [PatchEvidence]
/// looks for each changed file in the [WheelFiles]. If that is inconclusive, [RevertedBuildCheck]
/// builds the package without the change, and compares the two wheels. It also takes out the
/// [ConditionalChanges] of a C file, block by block. [SkippedFileCheck] does the same for the files
/// whose changes did not fit.
///
/// The wheel may have the patched file, and still run the old code. [DerivedFileFinder] looks for
/// what was made from the old file, by content ([CopyMatcher]) and by name ([OutputNames]).
/// [PatchedFile] tells whether a later patch has undone a change.
///
/// The [PatchCheckResult] lists what is missing, and is cached for the wheel. [PatchCheckReporter]
/// turns it into warnings and errors.
package org.asaman.engine.build.patch;
