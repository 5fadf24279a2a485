package org.asaman.engine.execution.action;

import java.util.OptionalInt;

/// How far a build is, as its log says.
///
/// @param total empty if the log does not say how many steps there are
public record BuildStepCount(int done, OptionalInt total) {}
