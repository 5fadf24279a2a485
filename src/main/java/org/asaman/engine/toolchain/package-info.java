/// Models the system that builds run in: the host, a container image, either of these with pinned
/// compilers, or a hermetic rootfs of conda-forge packages. Other code gets its interpreter, rootfs
/// and executor from here.
///
/// Start at [TargetSystem].
package org.asaman.engine.toolchain;
