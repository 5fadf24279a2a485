package org.asaman.formats.requirements;

import java.util.List;

/// A line of global options in a requirements file, such as `--index-url URL`.
///
/// @param rawText the line as written. Variables such as `${TOKEN}` are not expanded, because they
///   may hold secrets
/// @param options the parsed options, with variables expanded. A relative `--find-links` path is
///   resolved against the requirements file's folder, if it exists there
public record PipOptionLine(
    LineLocation origin, String rawText, List<PipOption.Occurrence> options) {}
