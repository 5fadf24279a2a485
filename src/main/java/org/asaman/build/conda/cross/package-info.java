/// Adapts hermetic builds to cross-compile Arm wheels on x86-64. The root file system combines
/// native build tools with Arm libraries and pretends to be an Arm machine, so packages need no
/// cross-compilation support.
///
/// Start at [NativeOrCrossBuildStrategy].
///
/// Few packages support cross-compiling, and running a whole build in QEMU is many times slower.
/// Instead, [CrossBuildRootfsAssembler] puts x86-64 tools and Arm libraries into one `/usr`. The
/// resources `disguise.py` and `disguise.c` in `engine/cross` tell the build that the processor is
/// Arm. `disguise.sh` preloads the compiled `disguise.c`, which also starts any Arm program in QEMU
/// through `emulator.sh`.
///
/// Other packages call [NativeOrCrossBuildStrategy] to adapt conda requirements, the file layout
/// and commands to the target. In a cross-build, `TargetSystem.python()` is the Arm Python that the
/// wheels are for, and `toolPython()` is the x86-64 Python that builds them.
///
/// Like the `HermeticBuildRules`, the classes and scripts of this package affect the bytes of the
/// built wheels.
package org.asaman.build.conda.cross;
