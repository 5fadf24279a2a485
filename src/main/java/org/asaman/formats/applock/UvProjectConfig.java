package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.toml.TomlTableReader;

/// What uv finds around a lock, apart from the projects in it.
///
/// @param workspaceFolders the root and the members of the workspace; empty if the lock is not in
///   that root
/// @param projectSettings the workspace's `uv.toml`, or else its `[tool.uv]` table
/// @param personalSettings all settings that uv finds on this machine, including `UV_EXCLUDE_NEWER`
///   and the user's `uv.toml`
public record UvProjectConfig(
    List<Path> workspaceFolders,
    TomlTableReader projectSettings,
    List<TomlTableReader> personalSettings) {}
