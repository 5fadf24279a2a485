package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.check.input.venv.GuardFiles;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectDependencyFiles;

/// Names asaman in the `INSTALLER` file of a package whose files match the project's wheel. Any
/// other installer replaces that file, which is how the guard notices it.
///
/// @param distInfo the package's `.dist-info` directory
record InstallerMark(Path distInfo) {
  /// The hash and size that `RECORD` lists for `GuardFiles.INSTALLER`.
  private static final String FIELDS = "sha256=eROdUDV44pONCcEQIcov2z3oh9eYBWWzTeLVmUb1Hlg,7";

  /// The same for the file that uv writes.
  private static final String UV_FIELDS = "sha256=5hhM4Q4mYTT9z6QB6PGpUAW81PGNFrYrdXMj4oM_6ak,2";

  /// Returns a `RECORD` as uv wrote it when it installed the wheel for asaman.
  static String undo(String record) {
    return record.replace("/INSTALLER," + FIELDS, "/INSTALLER," + UV_FIELDS);
  }

  void write() {
    String start = distInfo.getFileName() + "/INSTALLER,";
    ExceptionTranslator.write(
        distInfo,
        EnvironmentInstaller.RETRY_HINT,
        () -> {
          Path recordFile = distInfo.resolve("RECORD");
          String record = ProjectDependencyFiles.readText(recordFile);
          Matcher line = Pattern.compile("(?m)^" + Pattern.quote(start) + ".*").matcher(record);
          Files.writeString(
              recordFile,
              line.find()
                  ? line.replaceFirst(Matcher.quoteReplacement(start + FIELDS))
                  : start + FIELDS + "\n" + record);
          // The old file may be a hard link into an installer's cache.
          Files.deleteIfExists(distInfo.resolve("INSTALLER"));
          Files.writeString(distInfo.resolve("INSTALLER"), GuardFiles.INSTALLER);
        });
  }
}
