package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.apps.generate.OutputFormat;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.LockChoice;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.ProjectFiles;

/// What the user asks of `asaman sync`.
///
/// @param build names one lock or requirements file
/// @param locked whether no committed file may change
/// @param command what the user typed, for advice that adds an option to it
public record SyncRequest(
    BuildRequest build, LockChoice choice, boolean locked, boolean install, String command) {
  Path input() {
    return build.requirements().getFirst();
  }

  Path project() {
    return ProjectFiles.folderOf(input());
  }

  Path lockFile() {
    return LockFile.of(input());
  }

  Path verifiedFile() {
    return OutputFormat.REQUIREMENTS.beside(input());
  }

  Path wheels() {
    return build.settings().output().normalize();
  }

  Installer installer() {
    return Installer.of(input());
  }

  boolean isHermetic() {
    return build.settings().toolchain().hermetic();
  }

  /// The error of `--locked`.
  static AsamanException wouldChange(Path file, List<String> differences) {
    return new AsamanException(
        new Problem.Outdated(
            file.toString(),
            Files.exists(file) ? "is not up to date" : "not found",
            differences,
            "run asaman sync without --locked, and commit what it changes"));
  }
}
