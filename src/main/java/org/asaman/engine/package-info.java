/// Builds wheels from source. `service` takes a request, `plan` decides what to build, and `build`
/// and `pinning` carry out the plan. The other packages supply the sources, tools and sandboxes.
///
/// Start at [org.asaman.engine.service.WheelBuildService]. ARCHITECTURE.md lists the packages in
/// their order.
package org.asaman.engine;
