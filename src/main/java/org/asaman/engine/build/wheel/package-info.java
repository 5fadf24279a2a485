/// The steps that turn one package into a wheel: fetch the source, select the build tools, build,
/// validate and canonicalize the wheel, and record the build's inputs.
///
/// Start at [WheelBuilder].
package org.asaman.engine.build.wheel;
