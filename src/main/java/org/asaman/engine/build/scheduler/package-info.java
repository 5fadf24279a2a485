/// Downloads and builds packages concurrently. Each package is built after the build tools that it
/// needs. A failure stops only the packages that depend on the failed one.
///
/// Start at [ParallelBuildRunner].
package org.asaman.engine.build.scheduler;
