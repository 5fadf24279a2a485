/// Runs subprocesses with an explicit environment and a timeout, and pools long-lived workers. It
/// also finds executables, and holds the conventions of each operating system.
///
/// Start at [ChildProcess].
///
/// Code in the engine that depends on the operating system asks [OperatingSystem].
package org.asaman.host.process;
