package org.asaman.host.files;

import java.nio.file.Path;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.InputFile;

/// Finds a project's settings among the files that the command has read. Each method throws if
/// another user may have planted the file, which is possible in shared folders such as `/tmp`.
public final class SettingsFiles {
  private SettingsFiles() {}

  /// Returns the settings that apply to an input file such as `requirements.txt`.
  public static ProjectConfig beside(Path input) {
    return ConfigReader.readForInput(input, file -> UnixFileOwnership.requireTrusted(file, input));
  }

  public static ProjectConfig in(Path folder) {
    return ConfigReader.readFromFolder(
        folder, file -> UnixFileOwnership.requireTrusted(file, folder));
  }

  /// Like [#beside], together with the entries of `asaman-accepted.toml`.
  public static ProjectConfig withWaivers(Path input) {
    ProjectConfig config = beside(input);
    Path file = AcceptedFindingsFile.pathFor(input);
    if (InputFile.of(file).exists()) {
      UnixFileOwnership.requireTrusted(file, input);
    }
    return config.withVerify(
        config.verify().withAcceptedFindings(AcceptedFindingsFile.read(file).findings()));
  }

  /// Returns the settings and waivers under which a lock or requirements file is checked.
  public static ProjectConfig forChecksOf(Path dependencyFile) {
    return withWaivers(ProjectDependencyFiles.settingsLookupPath(dependencyFile));
  }
}
