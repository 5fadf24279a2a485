package org.asaman.stress;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.check.compare.diff.BuildDifferenceCause;
import org.asaman.formats.problem.AsamanException;

/// Searches a project's top-level Python scripts, such as `setup.py`, for lines that may make the
/// build non-reproducible.
public final class BuildScriptNondeterminismScanner {
  private static final long MAX_SCRIPT_BYTES = 1L << 20;

  private BuildScriptNondeterminismScanner() {}

  /// Returns the build script lines that may introduce the given cause of non-reproducibility, such
  /// as `setup.py:12: now = time.time()`.
  public static List<String> findSuspectLines(Path projectDirectory, BuildDifferenceCause cause) {
    List<String> suspectLines = new ArrayList<>();
    Pattern suspectPattern = Pattern.compile(suspectCodeRegex(cause));
    try (DirectoryStream<Path> scripts = Files.newDirectoryStream(projectDirectory, "*.py")) {
      for (Path script : scripts) {
        if (!Files.isRegularFile(script) || Files.size(script) > MAX_SCRIPT_BYTES) {
          continue;
        }
        List<String> lines = Files.readAllLines(script, StandardCharsets.ISO_8859_1);
        for (int i = 0; i < lines.size(); i++) {
          String line = lines.get(i).strip();
          if (suspectPattern.matcher(line).find() && !line.matches("(#|import |from ).*")) {
            suspectLines.add(projectDirectory.relativize(script) + ":" + (i + 1) + ": " + line);
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(projectDirectory, e);
    }
    return suspectLines;
  }

  /// Returns a regex for Python code that may introduce the given cause of non-reproducibility,
  /// such as `getcwd` for the build path.
  private static String suspectCodeRegex(BuildDifferenceCause cause) {
    return switch (cause) {
      case TIME -> "time\\.time\\(|ctime|strftime|\\.(now|utcnow|today)\\(|getmtime";
      case TIMEZONE -> "localtime|strftime|\\.now\\(|fromtimestamp";
      case PATH -> "getcwd|\\.cwd\\(|abspath|realpath|\\.resolve\\(";
      case HOME -> "expanduser|\\.home\\(";
      case USER -> "getuser|getlogin|getpwuid";
      case HOSTNAME -> "gethostname|getfqdn|\\.node\\(|uname";
      case UMASK -> "umask|chmod";
      case LOCALE -> "locale|strcoll";
      case HASH_SEED -> "\\b(frozen)?set\\(|\\bhash\\(|= *\\{ *['\"][^:]*$";
      case FILE_ORDER -> "listdir|scandir|glob|iterdir|os\\.walk";
      case CPU_COUNT -> "cpu_count";
      case JOBS -> "Pool|Thread|imap_unordered|as_completed";
      case ENVIRONMENT -> "environ|getenv";
      case KERNEL -> "platform\\.(release|version|platform)\\(|uname";
      case RANDOMNESS -> "random|uuid|getpid|mkdtemp|mkstemp|secrets|\\bid\\(";
      default -> "(?!)"; // Matches nothing.
    };
  }
}
