package org.asaman.engine.host.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What this process may use at most, as Linux has it: no program that it starts may get more.
public enum HardResourceLimit {
  ADDRESS_SPACE("address space"),
  FILE_SIZE("file size"),
  PROCESSES("processes");

  private final Pattern line;

  HardResourceLimit(String name) {
    this.line = Pattern.compile("(?m)^Max " + name + " +\\S+ +([0-9]+)");
  }

  /// As much as is wanted, or less where there is no more.
  public long within(long wanted) {
    try {
      Matcher limit = line.matcher(Files.readString(Path.of("/proc/self/limits")));
      return limit.find() ? Math.min(wanted, Long.parseLong(limit.group(1))) : wanted;
    } catch (IOException _) {
      return wanted;
    }
  }
}
