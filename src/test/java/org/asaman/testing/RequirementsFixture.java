package org.asaman.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;

/// Parses requirements files for tests, and provides example values for environment markers.
public final class RequirementsFixture {
  /// The environment markers of CPython 3.11 on x86-64 Linux.
  public static final Map<String, String> LINUX_MARKERS =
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

  private RequirementsFixture() {}

  /// Parses a requirements file.
  ///
  /// @param workingFolder the folder against which relative archive paths are resolved
  /// @throws AsamanException if the file is invalid; the exception lists every problem found
  public static RequirementsFile read(
      Path file, Map<String, String> environment, Path workingFolder) {
    List<Problem> problems = new ArrayList<>();
    RequirementsFile requirements =
        new RequirementsReader(environment, workingFolder).read(file, problems);
    AsamanException.throwIfAny(problems);
    return requirements;
  }
}
