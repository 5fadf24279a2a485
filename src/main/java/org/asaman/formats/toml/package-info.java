/// Reads, edits and formats TOML on top of the tomlj library. Errors include the file, line and
/// column, and edits preserve comments and formatting.
///
/// Start at [TomlTableReader] for reading, or at [TomlEdit] for editing.
package org.asaman.formats.toml;
