/// Reads git repositories with the user's git, without running hooks or filters. Remote
/// repositories are cached as partial clones, whose objects are fetched on demand within size
/// limits. This package also decides which hosts may be contacted, and when the user's tokens are
/// sent. A repository that only a package names is read in an [AnonymousGitEnvironment].
///
/// Start at [GitCloneCache] for remote repositories, and at [LocalGitRevision] for the user's own.
///
/// [GitRetryPolicy] says how long to wait for a server. To fail fast, [GitResponseTimeout] times
/// each request, and [SharedGitClientState] tracks what is down. A git that is killed or fills the
/// disk aborts the run in [GitRunner], so that no caller takes it for an outage.
///
/// In a run with `--bundle`, [GitObjectImporter] fills the clones from the bundle.
package org.asaman.host.git;
