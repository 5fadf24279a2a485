package org.asaman.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;

/// Reads requirements files.
public final class Requirements {
  /// The markers of a usual machine.
  public static final Map<String, String> LINUX =
      Map.ofEntries(
          Map.entry("implementation_name", "cpython"),
          Map.entry("implementation_version", "3.11.7"),
          Map.entry("os_name", "posix"),
          Map.entry("platform_machine", "x86_64"),
          Map.entry("platform_python_implementation", "CPython"),
          Map.entry("platform_release", "6.1"),
          Map.entry("platform_system", "Linux"),
          Map.entry("platform_version", "1"),
          Map.entry("python_full_version", "3.11.7"),
          Map.entry("python_version", "3.11"),
          Map.entry("sys_platform", "linux"));

  private Requirements() {}

  /// @param workingFolder where relative paths of archives begin
  /// @throws AsamanException with all that is wrong in the file
  public static RequirementsFile read(
      Path file, Map<String, String> environment, Path workingFolder) {
    List<Problem> problems = new ArrayList<>();
    RequirementsFile read = new RequirementsReader(environment, workingFolder).read(file, problems);
    AsamanException.throwIfAny(problems);
    return read;
  }
}
