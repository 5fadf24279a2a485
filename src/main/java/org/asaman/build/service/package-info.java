/// The entry point of the build engine. It plans a request, connects to remote servers, and wires
/// the components that lock, build, bundle and rebuild wheels.
///
/// Start at [WheelBuildService].
///
/// A command calls one of these methods of [WheelBuildService]:
///
/// - `run`, `lock` and `bundle` implement `asaman build`, `asaman lock` and `asaman bundle`.
/// - `build` takes the packages of one Python on one platform ([SingleTargetBuildPlan]), and
///   returns their pins and wheels. `asaman build`, `asaman lock`, `asaman sync` and `asaman verify
///   wheels` all build through it.
/// - `rebuild` serves `asaman stress`, and `openRebuildSession` serves `asaman verify`.
/// - `openImportSession` lets `asaman sync` run the import test on the wheels that it reuses from
///   an earlier sync or another target.
///
/// [BuildComponentFactory] constructs the objects that carry out a plan. [HermeticReleaseCheck]
/// restarts a release with machine code as a hermetic build.
package org.asaman.build.service;
