/// Builds a reproducible sdist from a project folder. The project's wheel is then built from that
/// sdist, like the wheel of any other package.
///
/// Start at [ProjectSdistBuilder].
package org.asaman.engine.build.project;
