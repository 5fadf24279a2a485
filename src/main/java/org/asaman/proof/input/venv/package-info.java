/// Reads a virtual environment: its layout, its installed packages and the user's own projects.
///
/// Start at [VirtualEnvironment].
///
/// [LockedProjectDependencies] says which packages the project locks.
package org.asaman.proof.input.venv;
