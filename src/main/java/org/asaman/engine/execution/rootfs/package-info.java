/// Imports the root file system given with `--root` from a folder, a tar archive or a container
/// image. Builds use a cached copy with normalized permissions and timestamps, identified by its
/// digest.
///
/// Start at [RootfsCache].
package org.asaman.engine.execution.rootfs;
