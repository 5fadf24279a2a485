/// Creates build locks (`*.build.toml`) by asking each package's build backend which tools it
/// needs, and pinning those tools. Also downloads the pinned files for offline builds.
///
/// Start at [RequirementsLockfileGenerator], or at [ProjectLockfileGenerator] for a local project.
///
/// Each sdist gets its own build environment in the lock, so two packages may use different
/// versions of setuptools. `asaman lock` only asks each backend what it needs, and builds only the
/// tools that it cannot take as wheels. A sync gets the same answer from the build itself
/// ([BuildRequirementPinner]).
///
/// [OfflineBundleDownloader] collects the files for `asaman bundle`.
package org.asaman.build.pinning;
