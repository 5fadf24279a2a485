/// Creates the reproducible, relocatable virtual environments that build backends run in. An
/// environment is first computed as a file listing, and is written to disk only when needed.
///
/// Start at [BuildEnvironmentFactory].
package org.asaman.engine.buildenv.venv;
