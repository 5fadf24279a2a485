/// Adapts hermetic builds to cross-compile Arm wheels on x86-64. The root file system combines
/// native build tools with Arm libraries and pretends to be an Arm machine, so packages need no
/// cross-compilation support.
///
/// Start at [NativeOrCrossBuildStrategy].
package org.asaman.engine.toolchain.cross;
