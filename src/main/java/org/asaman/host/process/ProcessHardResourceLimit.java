package org.asaman.host.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A hard resource limit (rlimit) of the current Linux process. Child processes cannot be given a
/// higher limit.
public enum ProcessHardResourceLimit {
  ADDRESS_SPACE("address space"),
  FILE_SIZE("file size"),
  PROCESSES("processes");

  private final Pattern linePattern;

  ProcessHardResourceLimit(String name) {
    this.linePattern = Pattern.compile("(?m)^Max " + name + " +\\S+ +([0-9]+)");
  }

  /// Returns `requestedLimit`, or the hard limit if that is lower.
  public long clamp(long requestedLimit) {
    try {
      Matcher matcher = linePattern.matcher(Files.readString(Path.of("/proc/self/limits")));
      return matcher.find()
          ? Math.min(requestedLimit, Long.parseLong(matcher.group(1)))
          : requestedLimit;
    } catch (IOException _) {
      return requestedLimit;
    }
  }
}
