package org.asaman.formats.requirements;

import java.util.List;

/// A line of global options in a requirements file, such as `--index-url URL`.
///
/// @param rawText the line with environment variables unexpanded, because their values may be
///   secret
/// @param options the parsed options, with variables expanded. A `--find-links` path is made
///   absolute if it exists next to the requirements file
public record PipOptionLine(
    LineLocation origin, String rawText, List<PipOption.Occurrence> options) {}
