/// Parses and validates asaman's settings from `asaman.toml` or `[tool.asaman]`, and the accepted
/// findings in `asaman-accepted.toml`. The settings cover per-package build options, the targets of
/// `asaman sync`, the verification policy and remote servers.
///
/// Start at [ConfigReader] and [ProjectConfig]. [PackageSettings] declares every per-package key.
///
/// [AppliedPatch] names a patch and the advisories that it fixes, for the SBOM and the VEX
/// document. [PythonVersionName] keeps `3.14` and `3.14t` apart, although no environment marker
/// does.
///
/// A TOML formatter may sort the lists in the settings, and that must not change the digests in the
/// requirements file that `asaman sync` generates. So [SettingsListSorter] restores the order that
/// the build lock has.
///
/// [UvInstallBlock] tells the entries that a sync writes into uv's settings from the user's own.
/// Every reader of `no-binary-package` or `extra-build-dependencies` must leave those entries out.
package org.asaman.formats.config;
