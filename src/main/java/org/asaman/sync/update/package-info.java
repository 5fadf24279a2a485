/// Finds the releases that a project is about to update, checks them, and saves the results.
///
/// [UpdateBaseline] decides which releases are updates, and [ReleaseHistory] finds the files of the
/// release that an update replaces. [ProjectUpdateCheck] runs the check. In a sync, [UpdateStep]
/// saves each result as a check comment in the verified file. For `verify wheels --since`,
/// [CheckCommentVerifier] creates the comments again, and compares them. [CheckPostponement] says
/// whether a sync may go on while a code host is down. For `sync --check-all`, [BacklogCheck]
/// checks the releases that have no result yet.
package org.asaman.sync.update;
