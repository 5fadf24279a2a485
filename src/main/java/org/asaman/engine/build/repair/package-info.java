/// Makes platform wheels portable by bundling the shared libraries that they need and setting their
/// platform tags. It runs a pinned auditwheel in cached actions, separately from the build.
///
/// Start at [WheelRepairer].
package org.asaman.engine.build.repair;
