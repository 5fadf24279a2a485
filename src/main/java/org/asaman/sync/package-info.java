/// Runs `asaman sync` in six steps: read, plan, build, render, write and install.
///
/// Start at [Sync], or at [DryRun] for `--dry-run`.
///
/// Each step has a package of its name, and `Sync.sync` shows them in order. `Sync.run` first asks
/// `LastRunCache` whether anything has changed. It returns a [SyncReport], which
/// `SyncReportFormatter` prints.
///
/// `verify` runs `asaman verify wheels` with the same reader, plan, build step and rendering.
/// [ProjectSbom] (`asaman sbom`), [ProjectBundle] (`asaman bundle`), `describe` (`asaman affected`)
/// and `asamangenerate` (`asaman-generate`) use the same reader.
package org.asaman.sync;
