package org.asaman.check.input;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.formats.applock.OutdatedLockCheck;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Message;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.python.PythonInterpreter;

/// Finds the lock files that are out of date with their manifest, such as `pyproject.toml`. Tools
/// such as `uv run` would then resolve again, and could install versions that nobody has checked.
public record OutdatedLockFinder(
    DependencyFileCache files, PythonInterpreter python, ProgressListener listener) {
  /// Returns an [UnreviewedFile] if the lock file is, or may be, out of date.
  ///
  /// @param hasNewDeclarations whether the manifest is known to have gained a dependency
  public Optional<UnreviewedFile> find(Path file, boolean hasNewDeclarations) {
    OutdatedLockCheck check = files.checkLock(file, python.markers());
    Optional<Message> problem =
        check.describeProblem(PythonVersionName.of(python.version()).minor());
    if (problem.isEmpty()) {
      return Optional.of(
              new UnreviewedFile(
                  file.toString(),
                  UnreviewedFile.Reason.NOT_LOCKED,
                  "the declared dependencies changed, and asaman cannot tell if it has them"))
          .filter(_ -> hasNewDeclarations && !check.detectsAdditions());
    }
    listener.warn(problem.get().at(file));
    return Optional.of(
        new UnreviewedFile(
            file.toString(),
            UnreviewedFile.Reason.OUTDATED,
            "it is out of date with " + check.manifestName()));
  }
}
