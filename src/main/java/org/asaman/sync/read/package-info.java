/// Reads a project's locks, settings and wheels once, into an immutable snapshot.
///
/// Start at [ProjectReader].
///
/// The choices, such as the Pythons, come from [CommandLineOptions] in a sync, and from
/// [SavedOptions] in commands that must trust only the project's files. `OutdatedLockCheck` says
/// what is outdated in the user's lock file, and `BuildLockStalenessReport` in the build lock.
///
/// Once the settings have a `[tool.asaman.sync]` table for the lock file, they hold these choices,
/// and no generated file can add or remove one. For a project without a table, [SyncTableConverter]
/// derives one. Only this package reads the table, so other steps see one kind of project.
package org.asaman.sync.read;
