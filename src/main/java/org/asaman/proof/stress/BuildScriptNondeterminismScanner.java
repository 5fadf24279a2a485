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
import org.asaman.proof.compare.BuildDifferenceCause;

/// The scripts beside a project's settings, such as setup.py: lines of them often make a wheel
/// depend on something.
public final class BuildScriptNondeterminismScanner {
  private static final long LARGEST = 1L << 20;

  /// What a line has that may bring an influence in.
  private static final Map<BuildDifferenceCause, Pattern> SIGNS =
      Map.ofEntries(
          sign(
              BuildDifferenceCause.TIME,
              "time\\.time\\(|ctime|strftime|\\.(now|utcnow|today)\\(|getmtime"),
          sign(BuildDifferenceCause.TIMEZONE, "localtime|strftime|\\.now\\(|fromtimestamp"),
          sign(BuildDifferenceCause.PATH, "getcwd|\\.cwd\\(|abspath|realpath|\\.resolve\\("),
          sign(BuildDifferenceCause.HOME, "expanduser|\\.home\\("),
          sign(BuildDifferenceCause.USER, "getuser|getlogin|getpwuid"),
          sign(BuildDifferenceCause.HOSTNAME, "gethostname|getfqdn|\\.node\\(|uname"),
          sign(BuildDifferenceCause.UMASK, "umask|chmod"),
          sign(BuildDifferenceCause.LOCALE, "locale|strcoll"),
          sign(BuildDifferenceCause.HASH_SEED, "\\b(frozen)?set\\(|\\bhash\\(|= *\\{ *['\"][^:]*$"),
          sign(BuildDifferenceCause.FILE_ORDER, "listdir|scandir|glob|iterdir|os\\.walk"),
          sign(BuildDifferenceCause.CPU_COUNT, "cpu_count"),
          sign(BuildDifferenceCause.JOBS, "Pool|Thread|imap_unordered|as_completed"),
          sign(BuildDifferenceCause.ENVIRONMENT, "environ|getenv"),
          sign(BuildDifferenceCause.KERNEL, "platform\\.(release|version|platform)\\(|uname"),
          sign(
              BuildDifferenceCause.RANDOMNESS,
              "random|uuid|getpid|mkdtemp|mkstemp|secrets|\\bid\\("));

  private BuildScriptNondeterminismScanner() {}

  private static Map.Entry<BuildDifferenceCause, Pattern> sign(
      BuildDifferenceCause influence, String pattern) {
    return Map.entry(influence, Pattern.compile(pattern));
  }

  /// The lines that may be to blame, as `setup.py:12: ...`.
  public static List<String> suspects(Path project, BuildDifferenceCause influence) {
    List<String> found = new ArrayList<>();
    Pattern sign = SIGNS.getOrDefault(influence, Pattern.compile("(?!)"));
    try (DirectoryStream<Path> scripts = Files.newDirectoryStream(project, "*.py")) {
      for (Path script : scripts) {
        if (!Files.isRegularFile(script) || Files.size(script) > LARGEST) {
          continue;
        }
        List<String> lines = Files.readAllLines(script, StandardCharsets.ISO_8859_1);
        for (int i = 0; i < lines.size(); i++) {
          String line = lines.get(i).strip();
          if (sign.matcher(line).find() && !line.matches("(#|import |from ).*")) {
            found.add(project.relativize(script) + ":" + (i + 1) + ": " + line);
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(project, e);
    }
    return found;
  }
}
