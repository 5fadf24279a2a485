package org.asaman.formats.requirements;

import java.util.List;

/// A line of global options in a requirements file, such as `--index-url URL`.
///
/// @param rawText the line with environment variables unexpanded, because their values may be
///   secret
/// @param options the parsed options, with variables expanded. A `--find-links` path that exists
///   relative to the file is made absolute.
public record OptionLine(
    LineLocation origin, String rawText, List<RequirementsOption.Occurrence> options) {}
