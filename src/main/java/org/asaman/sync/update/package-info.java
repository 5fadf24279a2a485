/// Finds the releases that a project is about to update, checks them, and saves the results.
///
/// [UpdateBaseline] defines what counts as an update, and [ReleaseHistory] finds the files of the
/// release that it replaces. [ProjectUpdateCheck] runs the check. In a sync, [UpdateStep] saves
/// each result as a check comment in the verified file. For `verify wheels --since`,
/// [CheckCommentVerifier] creates the comments again, and compares them.
package org.asaman.sync.update;
