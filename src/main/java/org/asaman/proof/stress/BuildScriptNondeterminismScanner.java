package org.asaman.proof.stress;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.compare.diff.BuildDifferenceCause;

/// Searches a project's top-level Python scripts, such as `setup.py`, for lines that may make the
/// build non-reproducible.
public final class BuildScriptNondeterminismScanner {
  private static final long MAX_SCRIPT_BYTES = 1L << 20;

  /// Maps each cause of non-reproducibility to a pattern for Python code that may introduce it,
  /// such as `getcwd` for the build path.
  private static final Map<BuildDifferenceCause, Pattern> SUSPECT_PATTERNS_BY_CAUSE =
      Map.ofEntries(
          createPatternEntry(
              BuildDifferenceCause.TIME,
              "time\\.time\\(|ctime|strftime|\\.(now|utcnow|today)\\(|getmtime"),
          createPatternEntry(
              BuildDifferenceCause.TIMEZONE, "localtime|strftime|\\.now\\(|fromtimestamp"),
          createPatternEntry(
              BuildDifferenceCause.PATH, "getcwd|\\.cwd\\(|abspath|realpath|\\.resolve\\("),
          createPatternEntry(BuildDifferenceCause.HOME, "expanduser|\\.home\\("),
          createPatternEntry(BuildDifferenceCause.USER, "getuser|getlogin|getpwuid"),
          createPatternEntry(BuildDifferenceCause.HOSTNAME, "gethostname|getfqdn|\\.node\\(|uname"),
          createPatternEntry(BuildDifferenceCause.UMASK, "umask|chmod"),
          createPatternEntry(BuildDifferenceCause.LOCALE, "locale|strcoll"),
          createPatternEntry(
              BuildDifferenceCause.HASH_SEED, "\\b(frozen)?set\\(|\\bhash\\(|= *\\{ *['\"][^:]*$"),
          createPatternEntry(
              BuildDifferenceCause.FILE_ORDER, "listdir|scandir|glob|iterdir|os\\.walk"),
          createPatternEntry(BuildDifferenceCause.CPU_COUNT, "cpu_count"),
          createPatternEntry(BuildDifferenceCause.JOBS, "Pool|Thread|imap_unordered|as_completed"),
          createPatternEntry(BuildDifferenceCause.ENVIRONMENT, "environ|getenv"),
          createPatternEntry(
              BuildDifferenceCause.KERNEL, "platform\\.(release|version|platform)\\(|uname"),
          createPatternEntry(
              BuildDifferenceCause.RANDOMNESS,
              "random|uuid|getpid|mkdtemp|mkstemp|secrets|\\bid\\("));

  private BuildScriptNondeterminismScanner() {}

  private static Map.Entry<BuildDifferenceCause, Pattern> createPatternEntry(
      BuildDifferenceCause cause, String regex) {
    return Map.entry(cause, Pattern.compile(regex));
  }

  /// Returns the build script lines that may introduce the given cause of non-reproducibility, such
  /// as `setup.py:12: now = time.time()`.
  public static List<String> findSuspectLines(Path projectDirectory, BuildDifferenceCause cause) {
    List<String> suspectLines = new ArrayList<>();
    Pattern suspectPattern = SUSPECT_PATTERNS_BY_CAUSE.getOrDefault(cause, Pattern.compile("(?!)"));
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
}
