/// Reads a virtual environment: its layout, its installed packages and the user's own projects.
///
/// Start at [VirtualEnvironment].
///
/// [LockedProjectDependencies] says which packages the project locks.
///
/// [GuardFiles] has the code that refuses other installers' packages. Python runs
/// `proof/input/venv/_asaman_guard/start.py` at every start. After a change of the environment,
/// `proof/input/venv/_asaman_guard/__init__.py` looks for such packages. If it finds one,
/// `proof/input/venv/_asaman_guard/locks.py` says whether a sync is responsible for it, and
/// `proof/input/venv/_asaman_guard/refusal.py` keeps it from running.
package org.asaman.check.input.venv;
