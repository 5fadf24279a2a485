/// Parses Python source and INI files, so that `setup.py`, `setup.cfg` and a package's modules can
/// be analyzed without executing any code. The syntax tree is simplified to what those analyses
/// need.
///
/// Start at [PythonParser] or [IniFile].
package org.asaman.formats.python;
