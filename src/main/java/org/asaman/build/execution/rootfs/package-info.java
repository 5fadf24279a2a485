/// Imports the root file system given with `--root` from a folder, a tar archive or a container
/// image. Builds use a cached copy with normalized permissions and timestamps, identified by its
/// digest.
///
/// Start at [RootfsCache].
///
/// The digest of a root is part of every action that uses it, also for pure wheels. So a result
/// that was made with a root is never used without it, and a hostile root cannot spoil other
/// builds.
package org.asaman.build.execution.rootfs;
