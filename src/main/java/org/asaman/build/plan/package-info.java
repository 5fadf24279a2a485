/// Turns a build request into one immutable plan per Python and platform. Planning finds the
/// interpreter and compilers, selects the requirements that apply, and looks them up in the build
/// lock. It builds nothing.
///
/// Start at [BuildPlanner]. [BuildLockStalenessReport] decides whether a build lock is outdated.
///
/// Planning has two steps:
///
/// 1. [ToolchainPlanner] decides which Python and compilers the build locks or the options pin, and
///    [TargetSystemFactory] opens a `TargetSystem` for them.
/// 2. [BuildPlanner] selects the requirements for that Python. The [BuildPlan] has a
///    [PackageBuildPlan] for each, whose [PinnedVersionsOrigin] says where its pins come from: a
///    build lock, a build record, a project, or nowhere.
///
/// Without `--python`, [DefaultPythonSelector] selects the Python that the project's files name.
///
/// One Python can build a pure wheel for another, because both use the same wheel or because of the
/// `build-python` setting. The other Python's lock then only refers to the lock of the building
/// Python (`BuildLock.builderOf`). [BuildLockCollector] creates these references, and
/// `BuildPlanner.splitByPython` gives each building Python its own plan.
///
/// The build lock is untrusted, so each rule that chooses a new pin must also validate locked pins.
/// For example, `PackageManagerBuildConfig.needsSourceBuild` applies to new and to locked build
/// tools, and [PinnedWheelValidator] repeats the choice of an `only-binary` wheel.
/// [OutputAsInputGuard] prevents files in the output directory from being used as inputs.
package org.asaman.build.plan;
