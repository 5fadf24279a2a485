/// Adapts hermetic builds to cross-compile Arm wheels on x86-64. The root file system combines
/// native build tools with Arm libraries and pretends to be an Arm machine, so packages need no
/// cross-compilation support.
///
/// Start at [NativeOrCrossBuildStrategy].
///
/// Few packages support cross-compiling, and a whole build in QEMU is many times slower, so asaman
/// relies on neither. [CrossBuildRootfsAssembler] puts both architectures into one `/usr`. In
/// `engine/cross`, `disguise.py` and `disguise.c` report an Arm processor. `disguise.sh` preloads
/// `disguise.c`, which also starts Arm programs in QEMU through `emulator.sh`.
///
/// Other code asks the strategy for requirements, a layout or a command. A `TargetSystem` has both
/// the `python()` that the wheels are for and the `toolPython()` that builds them.
///
/// Like the `HermeticBuildRules`, the classes and scripts of this package affect the bytes of the
/// built wheels.
package org.asaman.engine.conda.cross;
