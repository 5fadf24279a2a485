/// Finds the releases that a project is about to update, checks them, and records the results.
///
/// [UpdateBaseline] defines what counts as an update, and [ReleaseHistory] finds the files of the
/// release that it replaces. [ProjectUpdateCheck] runs the check. In a sync, [UpdateStep] records
/// each result as a note in the verified file. For `verify wheels --since`, [ReleaseNoteVerifier]
/// creates the notes again, and compares them.
package org.asaman.sync.update;
