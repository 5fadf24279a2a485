package org.asaman.build.execution.action;

import java.util.OptionalInt;

/// The progress of a build, as parsed from its log.
///
/// @param total empty if the log does not report the number of steps
public record BuildStepProgress(int done, OptionalInt total) {}
