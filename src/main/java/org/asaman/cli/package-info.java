/// Starts the program, runs the chosen command, and turns errors into exit codes.
///
/// Start at [CommandLineRunner].
///
/// [Main] is the entry point of the JVM. Only this package and its subpackages print, exit or read
/// the environment of the process. Other code reports a `ProgressEvent`, or throws.
package org.asaman.cli;
