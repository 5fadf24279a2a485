package org.asaman.formats.requirements;

import java.util.List;

/// A line of a requirements file that holds options for all requirements.
///
/// @param text the line as written: the values of environment variables, which may be secret, are
///   not in it
/// @param options with them; a `--find-links` folder beside the file is an absolute path
public record OptionLine(LineLocation origin, String text, List<RequirementsOption.Use> options) {}
