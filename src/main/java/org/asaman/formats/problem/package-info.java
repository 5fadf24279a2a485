/// Defines the errors that a user can fix, and formats them for display. It also escapes untrusted
/// text and redacts credentials in messages.
///
/// Start at [Problem] and [AsamanException].
package org.asaman.formats.problem;
