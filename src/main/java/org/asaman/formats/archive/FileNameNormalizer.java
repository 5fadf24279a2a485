package org.asaman.formats.archive;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;

/// How the file systems of Windows and macOS read a name.
public final class FileNameNormalizer {
  /// Devices, names that Windows would shorten, and characters that mean something else there.
  private static final Pattern RESERVED =
      Pattern.compile(
          "(?is)(CON|PRN|AUX|NUL|CON(IN|OUT)\\$|(COM|LPT)[1-9¹²³]) *(\\..*)?|.*[. ]|.*[\\x00-\\x1f<>:\"\\\\|?*].*");

  /// Windows gives a long name a second one, such as `ENTRY_~1.TXT`.
  private static final Pattern SHORT = Pattern.compile("[^.]{1,6}~\\d{1,6}(\\.[^.]{1,3})?");

  private static final Pattern DROPPED_END = Pattern.compile("(?<![. ])[. ]++(?=/|\\z)");

  private FileNameNormalizer() {}

  public static boolean isReservedOnWindows(String name) {
    return RESERVED.matcher(name).matches();
  }

  /// Whether some system takes this name for another one, by more than the case of ASCII letters.
  public static boolean mayMeanAnother(String name) {
    return isReservedOnWindows(name)
        || SHORT.matcher(name).matches()
        || name.codePoints()
            .anyMatch(c ->
                c > '~'
                    && (Character.getType(c) == Character.FORMAT
                        || fold(Character.toString(c)).matches("\\p{ASCII}+")));
  }

  /// Folds each name of a path, and drops the dots and spaces at its end, as Windows does.
  public static String foldPath(String path) {
    return DROPPED_END.matcher(fold(path)).replaceAll("");
  }

  /// The form under which file systems that ignore case or normalise would see a name.
  public static String fold(String name) {
    if (name.chars().allMatch(c -> c <= '~')) {
      return name.toLowerCase(Locale.ROOT);
    }
    String upper = Normalizer.normalize(name, Normalizer.Form.NFD).toUpperCase(Locale.ROOT);
    return Normalizer.normalize(upper.toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
  }
}
