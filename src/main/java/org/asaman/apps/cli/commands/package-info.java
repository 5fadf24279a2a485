/// Declares each command with its options and help text.
///
/// Start at [SyncCommand].
package org.asaman.apps.cli.commands;
