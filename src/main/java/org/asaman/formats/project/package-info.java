/// Inspects the user's project on disk: its root folder, dependency files, local packages and
/// inline script metadata. Also has helpers for paths, folder listings and git's files.
///
/// Start at [ProjectRootFinder] and [ProjectDependencyFiles].
package org.asaman.formats.project;
