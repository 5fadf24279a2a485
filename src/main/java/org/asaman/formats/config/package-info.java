/// Parses and validates asaman's settings from `asaman.toml` or `[tool.asaman]`, and the accepted
/// findings in `asaman-accepted.toml`. The settings cover per-package build options, the targets of
/// `asaman sync`, the verification policy and remote servers.
///
/// Start at [ConfigReader] and [ProjectConfig]. [PackageSettings] declares every per-package key.
package org.asaman.formats.config;
