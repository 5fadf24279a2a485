/// The PEP 517 build frontend. It installs a package's build requirements, calls the build backend
/// in a sandbox and caches the result. It also searches the logs of failed builds for known errors
/// and suggests fixes.
///
/// Start at [BuildFrontend].
package org.asaman.engine.build.frontend;
