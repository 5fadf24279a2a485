/// Creates build locks by asking each package's backend for its build requirements and pinning
/// them. Also downloads the files of an offline bundle.
///
/// Start at [RequirementsLocker], or at [ProjectLocker] for a local project.
package org.asaman.engine.lock;
