/// Decides what passes. Every command that checks something gets its answer here.
///
/// ```text
/// facts --> table --> waivers --> gate --> exit code, installation, download from the server
/// ```
///
/// 1. A check collects what it sees as `Observation`s, each with its `Fact`s.
/// 2. A [Table] gives each observation its [Outcome] and [Reason]: the [FileTable] for a file, the
///    [ReleaseTable] for a release as a whole, and the [WheelTable] for a wheel and for the run.
/// 3. A [Waiver] is something that the user has accepted. It covers a stop, but never an error.
/// 4. The [Gate] combines the two into a [Verdict], and [Gate#passes] says yes or no.
///
/// Nothing here reads a file or knows which command is running.
package org.asaman.gate;
