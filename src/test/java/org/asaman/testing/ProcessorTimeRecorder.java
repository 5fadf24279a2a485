package org.asaman.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Writes the processor time of each test class, in seconds, into the directory that the system
/// property `processorTimes` names. `./check` sets that property, and prints the times.
///
/// The time includes the programs that the tests ran. A JVM runs only one test class at a time.
public final class ProcessorTimeRecorder implements TestExecutionListener {
  private static final Path PROCESS_STATUS = Path.of("/proc/self/stat");
  private static final double TICKS_PER_SECOND = 100;

  private final String directory = System.getProperty("processorTimes", "");
  private long startTicks;

  @Override
  public void executionStarted(TestIdentifier test) {
    if (isRecorded(test)) {
      startTicks = readTicks();
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (isRecorded(test)) {
      try {
        Files.writeString(
            Files.createDirectories(Path.of(directory)).resolve(test.getLegacyReportingName()),
            String.valueOf((readTicks() - startTicks) / TICKS_PER_SECOND));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private boolean isRecorded(TestIdentifier test) {
    return !directory.isEmpty()
        && test.getSource().orElse(null) instanceof ClassSource source
        && !source.getJavaClass().isMemberClass();
  }

  /// Returns the user and system time of this JVM and of its finished child processes.
  private static long readTicks() {
    try {
      String status = Files.readString(PROCESS_STATUS);
      String[] fields = status.substring(status.lastIndexOf(')') + 2).split(" ");
      return IntStream.range(11, 15).mapToLong(index -> Long.parseLong(fields[index])).sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
