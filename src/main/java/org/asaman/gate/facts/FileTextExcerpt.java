package org.asaman.gate.facts;

import java.util.List;

/// The first lines of a file that the user should review. The text comes from a package and is
/// untrusted.
///
/// @param truncated true if the file is longer than this excerpt
public record FileTextExcerpt(List<String> lines, boolean truncated) {
  public static final int MAX_KIB_PER_FILE = 64;
  public static final int MAX_KIB_PER_WHEEL = 256;
}
