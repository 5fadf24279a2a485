/// The entry point of the build engine. It plans a request, connects to remote servers, and wires
/// the components that lock, build, bundle and rebuild wheels.
///
/// Start at [WheelBuildService].
package org.asaman.engine.service;
