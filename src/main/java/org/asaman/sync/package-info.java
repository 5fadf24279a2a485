/// Runs `asaman sync` in six steps: read, plan, build, render, write and install.
///
/// Start at [Sync], or at [DryRun] for `--dry-run`.
///
/// `Sync.run` first asks `LastRunCache` whether anything has changed, and `Sync.sync` shows the
/// steps in order. The result is a [SyncReport], which `SyncReportFormatter` prints.
///
/// [ProjectSbom] (`asaman sbom`), [ProjectBundle] (`asaman bundle`), `verify`, `describe` and
/// `asamangenerate` read the project with the same reader as a sync.
package org.asaman.sync;
