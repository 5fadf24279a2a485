package org.asaman.host.pins;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;

/// The file name and hash of a subproject archive that a Meson `.wrap` file refers to.
public record MesonWrapArchive(String name, Digest content) {
  public static final String NAME_REGEX = "\\w[\\w.+~-]{0,200}";
  private static final Pattern LINE_PATTERN =
      Pattern.compile("(" + NAME_REGEX + ") ([0-9]{1,10}) sha256:([0-9a-f]{64})");

  /// Parses a line of the form `FILE SIZE sha256:HASH`, as written by [#toString].
  public static MesonWrapArchive parse(String line) {
    Matcher matcher = LINE_PATTERN.matcher(line);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "a Meson subproject archive must have the form `FILE SIZE sha256:HASH`");
    }
    return new MesonWrapArchive(
        matcher.group(1), new Digest(matcher.group(3), Long.parseLong(matcher.group(2))));
  }

  @Override
  public String toString() {
    return name + " " + content.size() + " sha256:" + content.hash();
  }
}
