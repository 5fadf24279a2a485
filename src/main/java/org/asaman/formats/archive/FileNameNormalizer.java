package org.asaman.formats.archive;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;

/// Normalizes file names as Windows and macOS do, to detect different names that refer to the same
/// file.
public final class FileNameNormalizer {
  /// Matches Windows device names such as `NUL`, names that end in a dot or space (which Windows
  /// strips), and names with reserved characters such as `:`.
  private static final Pattern WINDOWS_RESERVED_PATTERN =
      Pattern.compile(
          "(?is)(CON|PRN|AUX|NUL|CON(IN|OUT)\\$|(COM|LPT)[1-9¹²³]) *(\\..*)?|.*[. ]|.*[\\x00-\\x1f<>:\"\\\\|?*].*");

  /// Matches an 8.3 short name such as `ENTRY_~1.TXT`, which Windows creates as an alias of a long
  /// name.
  private static final Pattern SHORT_NAME_PATTERN =
      Pattern.compile("[^.]{1,6}~\\d{1,6}(\\.[^.]{1,3})?");

  private static final Pattern TRAILING_DOTS_AND_SPACES =
      Pattern.compile("(?<![. ])[. ]++(?=/|\\z)");

  private FileNameNormalizer() {}

  public static boolean isReservedOnWindows(String name) {
    return WINDOWS_RESERVED_PATTERN.matcher(name).matches();
  }

  /// Returns true if `name` could open a differently named file on Windows or macOS. For example,
  /// Windows treats `setup.py.` as `setup.py`. Plain ASCII case differences do not count.
  public static boolean canAliasAnotherName(String name) {
    return isReservedOnWindows(name)
        || SHORT_NAME_PATTERN.matcher(name).matches()
        || name.codePoints()
            .anyMatch(c ->
                c > '~'
                    && (Character.getType(c) == Character.FORMAT
                        || fold(Character.toString(c)).matches("\\p{ASCII}+")));
  }

  /// Normalizes a path for comparison: `Docs./README` becomes `docs/readme`. Folds case and Unicode
  /// forms, and strips trailing dots and spaces from each segment, as Windows does.
  public static String foldPath(String path) {
    return TRAILING_DOTS_AND_SPACES.matcher(fold(path)).replaceAll("");
  }

  /// Converts a file name to lower case and Unicode NFC. Two names with the same result may be the
  /// same file on Windows or macOS.
  public static String fold(String name) {
    if (name.chars().allMatch(c -> c <= '~')) {
      return name.toLowerCase(Locale.ROOT);
    }
    String upperCase = Normalizer.normalize(name, Normalizer.Form.NFD).toUpperCase(Locale.ROOT);
    return Normalizer.normalize(upperCase.toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
  }
}
