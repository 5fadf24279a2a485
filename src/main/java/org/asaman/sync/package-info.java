/// Runs `asaman sync` in six steps: read, plan, build, render, write and install.
///
/// Start at [Sync], or at [DryRun] for `--dry-run`.
///
/// `Sync.sync` shows the steps in order. The [SyncResult] has a report, which `SyncReportFormatter`
/// prints. The result also lists the sync's inputs, so that the launcher can skip the next sync if
/// they are unchanged.
///
/// After the builds, [GateStep] asks the gate whether the updates and new wheels may be written.
/// With `--check-all`, [BacklogStep] asks it about the releases that have no result yet.
///
/// [ProjectBundle] (`asaman bundle`), `verify` and `describe` read the project with the same reader
/// as a sync.
package org.asaman.sync;
