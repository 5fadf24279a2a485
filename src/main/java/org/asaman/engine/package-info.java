/// Builds wheels from source. `service` takes a request, `plan` decides what to build, and `build`
/// and `lock` carry out the plan. The other packages supply the sources, tools and sandboxes.
///
/// Start at [org.asaman.engine.service.WheelBuildService].
///
/// The supporting packages are:
///
/// - `source` gets the source code, and `index` downloads from package indexes and wheelhouses.
/// - `buildenv` provides the build dependencies, and `toolchain` provides Pythons, compilers and
///   libraries.
/// - `execution` runs untrusted commands, and `host` gives access to this machine and its cache.
package org.asaman.engine;
