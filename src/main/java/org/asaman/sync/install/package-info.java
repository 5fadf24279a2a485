/// Finds or creates the project's virtual environment, and makes it match the sync plan.
///
/// Start at [InstallStep].
package org.asaman.sync.install;
