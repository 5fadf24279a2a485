/// Defines the errors that a user can fix, and formats them for display. It also escapes untrusted
/// text and redacts credentials in messages. [UrlVariables] keeps the value of a `${VARIABLE}` in a
/// URL out of messages and files. It lives in the [CommandScope].
///
/// Start at [Problem] and [AsamanException].
///
/// The code that detects an error describes it as a [Problem], and throws it wrapped in an
/// [AsamanException]. [ProblemFormatter] turns the problem into a [Message] with its [Hint] values,
/// and `MessagePrinter` prints the message. To find where a message comes from, search for some of
/// its words.
///
/// An error that can appear in a finding also has a [CodedReason]. If the user accepts the finding,
/// `asaman-accepted.toml` stores a hash of that reason.
///
/// A [MachineSetupException] ends the whole run, for example if no sandbox works. Any other
/// exception is a bug and gives exit code 70, except for file errors and interruptions.
///
/// A run with `--bundle` has no network. It reports each check that it skips as an [OnlineCheck],
/// and [SkippedOnlineChecks] holds them for the report.
package org.asaman.formats.problem;
