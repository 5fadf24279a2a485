/// The steps that turn one package into a wheel: fetching its source, selecting its build tools,
/// building, validating and canonicalizing the wheel, and creating its build record. Build tools
/// without a usable published wheel are built from source with the same steps.
///
/// Start at [WheelBuilder].
package org.asaman.engine.build.wheel;
