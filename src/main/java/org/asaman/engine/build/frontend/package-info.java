/// The PEP 517 build frontend. It installs a package's build requirements and calls the build
/// backend in a cached REAPI action. It also searches the logs of failed builds for known causes
/// and suggests fixes.
///
/// Start at [BuildFrontend].
package org.asaman.engine.build.frontend;
