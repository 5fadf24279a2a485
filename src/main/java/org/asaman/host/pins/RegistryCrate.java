package org.asaman.host.pins;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A Rust crate from a registry, pinned by a `Cargo.lock`.
///
/// @param sha256 the checksum of the `.crate` file, in lower-case hex
public record RegistryCrate(String name, String version, String sha256)
    implements Comparable<RegistryCrate> {
  /// Matches a crate's folder name, such as `itoa-1.0.11`. Group 1 is the name, and group 2 is the
  /// version without build metadata.
  public static final String FOLDER_REGEX =
      "([A-Za-z][\\w-]{0,63}?)-(\\d{1,9}\\.\\d{1,9}\\.\\d{1,9}(?:-[A-Za-z0-9.]{1,40})?)(?:\\+[A-Za-z0-9.-]{1,60})?";

  public static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9_-]{1,64}");
  public static final Pattern VERSION_PATTERN = Pattern.compile("[0-9][0-9A-Za-z.+-]{0,127}");
  private static final Pattern SHA256_PATTERN = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern PIN_PATTERN = Pattern.compile("(\\S+) (\\S+) sha256:(\\S+)");

  public RegistryCrate {
    requireMatch(NAME_PATTERN, name, "a valid crate name");
    requireMatch(VERSION_PATTERN, version, "a valid crate version");
    requireMatch(SHA256_PATTERN, sha256, "a SHA-256 hash");
  }

  private static void requireMatch(Pattern pattern, String text, String description) {
    if (!pattern.matcher(text).matches()) {
      throw new IllegalArgumentException("'" + text + "' is not " + description);
    }
  }

  /// Parses `NAME VERSION sha256:HASH`, the format of [#toString].
  public static RegistryCrate parse(String text) {
    Matcher matcher = PIN_PATTERN.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "invalid crate '" + text + "', expected `NAME VERSION sha256:HASH`");
    }
    return new RegistryCrate(matcher.group(1), matcher.group(2), matcher.group(3));
  }

  /// Returns the name of the crate's folder, both in the vendor directory and inside the `.crate`
  /// archive.
  public String folderName() {
    return name + "-" + version;
  }

  public String fileName() {
    return folderName() + ".crate";
  }

  @Override
  public int compareTo(RegistryCrate other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return name + " " + version + " sha256:" + sha256;
  }
}
