/// Resolves a package's build requirements, and installs them into its build environment.
///
/// Start at [org.asaman.engine.buildenv.resolver.BuildRequirementResolver].
package org.asaman.engine.buildenv;
