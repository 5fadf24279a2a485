/// Reads, edits and formats TOML on top of the tomlj library. Errors include the file, line and
/// column, and edits preserve comments and formatting.
///
/// Start at [TomlTableReader] for reading, or at [TomlEdit] for editing. [TomlTextParser] turns
/// text into a tree of [TomlNode]s, and [ParsedTomlCache] keeps that tree for the next run.
///
/// tomlj is slow on long runs of comments, which [TomlCommentCollapser] works around. It also
/// recovers slowly from syntax errors, so a long text is checked for errors before it is parsed. Of
/// the alternatives, jtoml 1.8.2 accepts invalid TOML, and neither it nor Jackson reports the
/// positions of keys. Accepted findings also hash tomlj's messages.
package org.asaman.formats.toml;
