/// Detects the compilers and native libraries that a source needs, and pins them for its hermetic
/// build. Also validates and upgrades existing pins, and downloads Meson subprojects.
///
/// Start at [CondaDependencyResolver].
///
/// `ToolchainPlanner` chooses the conda packages that all builds share, and this package adds those
/// of one source.
///
/// `--upgrade LIBRARY` runs no backend to find its new pins. [CondaPackageUpgradeFilter] chooses
/// the builds, and [CondaPinUpgrader] pins the newer library over the shared one.
package org.asaman.build.toolchain.hermetic;
