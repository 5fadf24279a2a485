package org.asaman.check.input;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.ProjectDependencyFiles;

/// Recognizes lock, requirements and constraints files anywhere in a repository.
final class DependencyFileNames {
  private static final Pattern REQUIREMENTS_PATTERN =
      Pattern.compile(
          "(?is).*(requirements|constraints)[^/]*\\.(txt|lock|pip)|(.*/)?requirements/[^/]*\\.txt");

  /// Matches asaman's own output, which `asaman verify wheels` checks.
  private static final Pattern GENERATED_PATTERN =
      Pattern.compile("(?s)(verified-|pylock\\.verified).*|.*\\.build\\.toml");

  private static final Pattern CONDA_PATTERN =
      Pattern.compile("pixi\\.lock|conda-lock\\.ya?ml|environment\\.ya?ml");
  private static final Pattern PIN_PATTERN =
      Pattern.compile("(?m)^[ \\t]*+([A-Za-z0-9][\\w.-]*+)(\\[[^]\\n]*+])? *===? *\\d");
  private static final Pattern CONSTRAINT_OPTION_PATTERN =
      Pattern.compile("(?m)^[ \\t]*+-(?:c|-constraint)[ \\t=]*+(\\S+)");
  private static final int MAX_SCAN_BYTES = 1 << 20;

  private DependencyFileNames() {}

  /// Whether the name is that of a lock, or of a requirements or constraints file.
  static boolean isDependencyFile(Path file) {
    String name = String.valueOf(file.getFileName());
    return !GENERATED_PATTERN.matcher(name).matches()
        && (DependencyFileReader.isLock(file)
            || name.endsWith(".py" + InlineScriptMetadata.LOCK_SUFFIX)
            || CONDA_PATTERN.matcher(name).matches()
            || REQUIREMENTS_PATTERN
                .matcher(file.resolveSibling("").getFileName() + "/" + name)
                .matches());
  }

  /// Whether a `.txt` or `.pip` file contains a `==` pin. This finds requirements files with
  /// unusual names, such as `deps/prod.txt`.
  static boolean hasPins(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches("(?s).*\\.(txt|pip)")
        && !GENERATED_PATTERN.matcher(name).matches()
        && PIN_PATTERN.matcher(ProjectDependencyFiles.readPrefix(file, MAX_SCAN_BYTES)).find();
  }

  /// Returns the file's `-c` options and, if it is a constraints file, the names of its pinned
  /// packages. Comparing the results for two versions of the file reveals removed constraints.
  static Set<String> listConstraints(Path file, String text) {
    boolean isConstraintsFile = String.valueOf(file.getFileName()).contains("constraints");
    return Stream.concat(
            CONSTRAINT_OPTION_PATTERN.matcher(text).results().map(use -> "-c " + use.group(1)),
            PIN_PATTERN
                .matcher(isConstraintsFile ? text : "")
                .results()
                .map(pin -> pin.group(1).toLowerCase(Locale.ROOT).replaceAll("[-_.]+", "-")))
        .collect(Collectors.toSet());
  }

  /// Returns the project folder of a dependency file. For a script's lock such as `tool.py.lock`,
  /// returns the lock's own path, because each script is a separate project.
  static Path findProject(Path dependencyFile) {
    return dependencyFile.toString().endsWith(".py" + InlineScriptMetadata.LOCK_SUFFIX)
        ? dependencyFile
        : ProjectDependencyFiles.projectFolderOf(dependencyFile);
  }
}
