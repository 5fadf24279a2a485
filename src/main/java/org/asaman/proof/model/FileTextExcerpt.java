package org.asaman.proof.model;

import java.util.List;

/// The text of a file that needs a look, from its first line on. It is untrusted.
///
/// @param truncated whether the file has more than these lines
public record FileTextExcerpt(List<String> lines, boolean truncated) {
  public static final int MAX_KIB_PER_FILE = 64;
  public static final int MAX_KIB_PER_WHEEL = 256;
}
