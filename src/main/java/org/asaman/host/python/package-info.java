/// Locates Python interpreters and queries their paths, environment markers and supported wheel
/// tags. It also reads the Python version that a project or virtual environment requests.
///
/// Start at [PythonInterpreter]. In the resource directory `engine/python`, `describe.py` describes
/// an interpreter, and `installed.py` lists its packages.
package org.asaman.host.python;
