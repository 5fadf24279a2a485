/// Locates Python interpreters and queries their paths, environment markers and supported wheel
/// tags. It also reads the Python version that a project or virtual environment requests.
///
/// Start at [PythonInterpreter].
package org.asaman.engine.python;
