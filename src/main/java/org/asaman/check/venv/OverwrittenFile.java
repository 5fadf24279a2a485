package org.asaman.check.venv;

import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.requirements.Release;

/// A path at which two wheels have different files, of which the environment holds the winner's.
///
/// @param path the path relative to `site-packages`
public record OverwrittenFile(String path, Release loser, Release winner) {
  public String describe() {
    return DisplayTextSanitizer.escape(path)
        + " (from "
        + winner.name()
        + ", not "
        + loser.name()
        + ")";
  }
}
