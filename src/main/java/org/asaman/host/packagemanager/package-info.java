/// Reads the index and build settings of uv, pip, Poetry, PDM and Pipenv, so that asaman finds and
/// builds packages as the project's own package manager would. Build settings that asaman does not
/// apply produce warnings.
///
/// Start at [PackageManagerSettings] for indexes, and at [PipAndUvSettingsReader] for build
/// settings.
package org.asaman.host.packagemanager;
