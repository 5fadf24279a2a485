/// Finds or creates the project's virtual environment, and makes it match the sync plan.
///
/// Start at [InstallStep].
///
/// The environment changes only after all wheels are built or downloaded, although [WheelHasher]
/// starts to read each wheel when it arrives. [InstallManifest] lists each file before it is
/// installed, so that the next run can finish an interrupted installation.
///
/// A [WheelClaim] then marks the installed packages ([InstallerMark]), and saves them in the
/// [GuardState] of the environment's [Guard]. After a stop, [StoppedReleases] updates that state.
///
/// [OwnProjectInstaller] has uv build the user's own projects, with the tools of [OwnToolSupply].
/// uv decides whether one needs a rebuild. [LocalProjectInputs] tracks the files that uv looks at,
/// so that a sync need not run uv while they are unchanged.
///
/// [EnvironmentPython] chooses the Python to install into. If the existing environment has another
/// Python, [OutdatedEnvironment] decides whether asaman may delete it.
///
/// [EnvironmentStatus] says what an install would change, for `asaman status`.
package org.asaman.sync.install;
