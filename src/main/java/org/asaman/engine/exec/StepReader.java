package org.asaman.engine.exec;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the steps of Ninja, Cargo, CMake and make in a log. A build writes its own log, so this
/// takes only numbers from it.
final class StepReader {
  /// A line is searched only this far.
  private static final int START = 120;

  private static final int PERCENT = 100;
  private static final Pattern COUNT =
      Pattern.compile(
          "\\[ *+(\\d{1,7})/(\\d{1,7})] .*| *+Building \\[[ =>]*+] (\\d{1,7})/(\\d{1,7})\\b.*",
          Pattern.DOTALL);
  private static final Pattern SHARE = Pattern.compile("\\[ *+(\\d{1,3})%] .*", Pattern.DOTALL);
  private static final Pattern CRATE =
      Pattern.compile(" ++Compiling [\\w-]++ v\\d.*", Pattern.DOTALL);

  private final StringBuilder line = new StringBuilder();
  private int crates;
  private boolean cargoCounts;
  private volatile Optional<StepCount> latest = Optional.empty();

  void read(byte[] bytes, int length) {
    for (int i = 0; i < length; i++) {
      if (bytes[i] == '\n' || bytes[i] == '\r') {
        if (!line.isEmpty() && (line.charAt(0) == '[' || line.charAt(0) == ' ')) {
          readLine();
        }
        line.setLength(0);
      } else if (line.length() < START) {
        line.append((char) (bytes[i] & 0xff));
      }
    }
  }

  Optional<StepCount> latest() {
    return latest;
  }

  private void readLine() {
    Matcher count = COUNT.matcher(line);
    Matcher share = SHARE.matcher(line);
    if (count.matches()) {
      int first = count.group(1) == null ? 3 : 1;
      cargoCounts |= first == 3;
      keep(Integer.parseInt(count.group(first)), Integer.parseInt(count.group(first + 1)));
    } else if (share.matches()) {
      keep(Integer.parseInt(share.group(1)), PERCENT);
    } else if (!cargoCounts && CRATE.matcher(line).matches()) {
      // Without a terminal, Cargo names each crate, but not their number.
      latest = Optional.of(new StepCount(++crates, OptionalInt.empty()));
    }
  }

  private void keep(int done, int total) {
    if (done <= total && total > 0) {
      latest = Optional.of(new StepCount(done, OptionalInt.of(total)));
    }
  }
}
