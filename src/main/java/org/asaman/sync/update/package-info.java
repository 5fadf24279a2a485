/// Finds the releases that a project is about to update, and checks them.
///
/// [UpdateBaseline] defines what counts as an update. [ProjectUpdateCheck] runs the check, both for
/// [UpdateStep] in a sync and for `verify wheels --since`.
package org.asaman.sync.update;
