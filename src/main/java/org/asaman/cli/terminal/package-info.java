/// Prints messages, results and progress, and escapes untrusted text in them.
///
/// Start at [Console].
package org.asaman.cli.terminal;
