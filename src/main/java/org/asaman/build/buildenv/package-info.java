/// Resolves a package's build requirements, and installs them into its build environment.
///
/// Start at [org.asaman.build.buildenv.resolver.BuildRequirementResolver].
///
/// [BuildEnvironmentVariables] computes the environment variables of a build. A [BuildVariant] says
/// how a rebuild differs from an ordinary build.
package org.asaman.build.buildenv;
