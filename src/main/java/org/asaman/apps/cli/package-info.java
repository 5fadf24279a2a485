/// Starts the program, runs the chosen command, and turns errors into exit codes.
///
/// Start at [CommandLineRunner].
package org.asaman.apps.cli;
