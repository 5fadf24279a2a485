/// Reads what a project depends on, which Python it asks for, and where its built wheels are.
///
/// Start at [DependencyFileCache].
///
/// [ProjectPythonFinder] reads which Python a project asks for, and [DeclaredPythonReader] looks
/// for it in the files of other tools, such as a `Dockerfile`.
package org.asaman.host.project;
