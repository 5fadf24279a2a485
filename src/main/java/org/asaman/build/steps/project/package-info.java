/// Builds a reproducible sdist from a project folder. The project's wheel is then built from that
/// sdist, like the wheel of any other package.
///
/// Start at [ProjectSdistBuilder].
///
/// `LocalProjectCheckout` first copies the project into the cache, with the git repository around
/// it.
package org.asaman.build.steps.project;
