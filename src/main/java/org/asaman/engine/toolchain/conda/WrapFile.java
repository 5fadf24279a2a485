package org.asaman.engine.toolchain.conda;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;

/// An archive that a `.wrap` file of Meson names. Builds find it in Meson's package cache.
public record WrapFile(String name, Digest content) {
  public static final String NAME = "\\w[\\w.+~-]{0,200}";
  private static final Pattern LINE =
      Pattern.compile("(" + NAME + ") ([0-9]{1,10}) sha256:([0-9a-f]{64})");

  /// Reads what [#toString] gives.
  public static WrapFile parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw new IllegalArgumentException("a wrap must have the form FILE SIZE sha256:HASH");
    }
    return new WrapFile(parts.group(1), new Digest(parts.group(3), Long.parseLong(parts.group(2))));
  }

  @Override
  public String toString() {
    return name + " " + content.size() + " sha256:" + content.hash();
  }
}
