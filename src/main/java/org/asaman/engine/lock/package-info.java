/// Creates build locks (`*.build.toml`) by asking each package's build backend which tools it
/// needs, and pinning those tools. Also downloads the pinned files for offline builds.
///
/// Start at [RequirementsLockfileGenerator], or at [ProjectLockfileGenerator] for a local project.
package org.asaman.engine.lock;
