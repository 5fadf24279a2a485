/// Parses Python source and INI files, so that `setup.py` and `setup.cfg` can be analyzed without
/// executing any code. The syntax tree is simplified to what that analysis needs.
///
/// Start at [PythonParser] or [IniFile].
package org.asaman.formats.python;
