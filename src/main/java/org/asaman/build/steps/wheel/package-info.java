/// The steps that turn one package into a wheel: fetch the source, select the build tools, build,
/// validate and canonicalize the wheel, and list the build's inputs in its build record.
///
/// Start at [WheelBuilder].
///
/// The steps run in this order:
///
/// 1. [SourceCodePreparer] fetches the source, and applies its settings and pins.
///    [GitDependencyArchiver] turns a commit into an archive. `ArchiveReleaseIdentifier` reads an
///    archive's name and version. If no file states them, [SourceVersionFinder] asks the backend.
/// 2. [BuildToolSelector] chooses the build tools. [BuildToolWheelBuilder] builds the tools that
///    must be built from source, or have no suitable wheel on the index.
/// 3. `BuildFrontend` installs the tools and calls the backend.
/// 4. [CachingWheelCanonicalizer] validates the wheel and writes its canonical form. If the source
///    was patched, [PatchedWheelCheck] rejects a wheel that installs a file whose change was
///    skipped.
/// 5. `WheelRepairer` bundles the shared libraries.
/// 6. `PatchCheck` looks for each change of a patch in the wheel. [ChangedSourceBuilder] runs the
///    comparison builds for that check.
/// 7. [BuildRecordFactory] lists the inputs.
///
/// An automatic build tag is added to the finished wheel, and is not an input of the build. So
/// turning it on causes no rebuild.
package org.asaman.build.steps.wheel;
