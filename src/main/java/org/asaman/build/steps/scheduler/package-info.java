/// Downloads and builds packages concurrently. Each package is built after the build tools that it
/// needs. A failure stops only the packages that depend on the failed one.
///
/// Start at [ParallelBuildRunner].
///
/// A [PackageBuildPipeline] fetches each package's source, pins its tools and builds it, without
/// waiting for other packages. With `--build-deps=source`, [ParallelBuildRunner] builds the tools
/// first, in the order of a [BuildTaskGraph]. A [BuildCompletionCallback] receives each wheel.
///
/// [TaskScheduler] starts the longest build first. It compares builds by their [TaskEstimate],
/// which comes from `ExpectedBuildTime`.
///
/// Every build sees all processors, so that the bytes of a wheel cannot depend on what else is
/// building. A setuptools build starts as many compilers as its share of the `ProcessorBudget`
/// allows. Ninja and Cargo use all processors, so [TaskScheduler] limits how many such builds run
/// at once.
package org.asaman.build.steps.scheduler;
