/// Reads an application's dependencies from requirements files, `pylock.toml` and the locks of uv,
/// Poetry, PDM and Pipenv. Selects packages by group, extra and marker as each package manager
/// would, and detects outdated locks.
///
/// Start at [DependencyFileReader]. [PackageManager] lists the formats.
///
/// [OutdatedLockCheck] repeats each tool's own check. uv stores a copy of the project's
/// requirements and settings, and the other tools store a [ManifestHash]. `./check tools` compares
/// all this with the real tools.
///
/// [PackageInstallFilter] narrows only what a sync installs. So `--no-dev`, uv's environment
/// variables and `--locked --extra` change neither the plan nor a generated file.
package org.asaman.formats.applock;
