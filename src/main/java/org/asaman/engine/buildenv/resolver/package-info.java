/// Resolves a package's build requirements to pinned versions as of a cutoff date, and downloads
/// their wheels. Simple cases are resolved in process, and the rest by uv.
///
/// Start at [BuildRequirementResolver].
package org.asaman.engine.buildenv.resolver;
