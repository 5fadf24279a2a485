/// Declares each command with its options and help text.
///
/// Start at [SyncCommand].
///
/// Options that several commands share are in classes such as [CommonCommandOptions],
/// [BuildInputOptions] and [RemoteExecutionOptions].
package org.asaman.cli.commands;
