/// Detects the compilers and native libraries that a source needs, and pins them for its hermetic
/// build. Also validates and upgrades existing pins, and downloads Meson subprojects.
///
/// Start at [CondaDependencyResolver].
package org.asaman.engine.toolchain.hermetic;
