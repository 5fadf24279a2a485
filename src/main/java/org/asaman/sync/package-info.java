/// Runs `asaman sync` in six steps: read, plan, build, render, write and install.
///
/// Start at [Sync], or at [DryRun] for `--dry-run`.
package org.asaman.sync;
