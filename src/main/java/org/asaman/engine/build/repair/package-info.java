/// Makes platform wheels portable by running a pinned version of auditwheel, which bundles shared
/// libraries and sets the platform tag. This step is cached separately from the build.
///
/// Start at [WheelRepairer].
package org.asaman.engine.build.repair;
