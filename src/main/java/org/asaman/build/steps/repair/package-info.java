/// Makes platform wheels portable by running a pinned version of auditwheel, which bundles shared
/// libraries and sets the platform tag. This step is cached separately from the build.
///
/// Start at [WheelRepairer]. In `engine/repair`, `repair.py` runs auditwheel. For hermetic wheels,
/// `portable.py` removes the dependence on conda, `shipping.py` adds included files and licences,
/// and `certificates.c` lets a bundled library find the system's CA certificates.
///
/// A repair is an action of its own, and the libraries that it puts into the wheel are among its
/// inputs. So a new version of a bundled library such as libffi repeats the repair.
package org.asaman.build.steps.repair;
