package org.asaman.build.execution.sandbox;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.host.process.ProcessHardResourceLimit;

/// The resource limits of a sandbox.
///
/// @param memoryBytes the maximum memory of all processes together, and also the maximum address
///   space of each process
/// @param fileBytes the maximum size of a single file
/// @param maxProcesses the maximum number of concurrent processes in one sandbox
/// @param outputBytes the maximum total size of the output files
/// @param logBytes the maximum size of the build log. Logs can be huge, because some builds print a
///   warning for every source line
record SandboxLimits(
    long memoryBytes, long fileBytes, int maxProcesses, long outputBytes, long logBytes) {
  /// Matches a process's resident and swapped memory in `/proc/PID/status`, excluding file-backed
  /// pages.
  private static final Pattern RSS_PATTERN =
      Pattern.compile("(?m)^(?:RssAnon|RssShmem|VmSwap):\\s*(\\d+)");

  /// Matches a process's proportional set size (PSS) in `/proc/PID/smaps_rollup`. Unlike RSS, PSS
  /// does not count shared memory twice when summed over processes, but it is slower to read.
  private static final Pattern PSS_PATTERN =
      Pattern.compile("(?m)^(?:Pss_Anon|Pss_Shmem|SwapPss):\\s*(\\d+)");

  /// Returns the default limits, which let a build use all of the host's memory. No limit exceeds
  /// the corresponding `ulimit -H` of asaman's own process.
  static SandboxLimits forHost() {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long memoryBytes = Math.max(4L << 30, system.getTotalMemorySize());
    return new SandboxLimits(
        ProcessHardResourceLimit.ADDRESS_SPACE.clamp(memoryBytes),
        ProcessHardResourceLimit.FILE_SIZE.clamp(4L << 30),
        (int) ProcessHardResourceLimit.PROCESSES.clamp(4096),
        4L << 30,
        1L << 30);
  }

  /// Returns the maximum total size of the files that a build writes. They are held in a tmpfs, so
  /// this uses the tmpfs default: half the memory.
  long totalFileBytes() {
    return memoryBytes / 2;
  }

  /// Returns the size of `/dev/shm`.
  long sharedMemoryBytes() {
    return memoryBytes / 16;
  }

  /// Returns a command prefix that sets the per-process limits. It runs outside the sandbox, so the
  /// limits hold even if the programs inside are malicious.
  List<String> prlimitPrefix() {
    return List.of("prlimit", "--as=" + memoryBytes, "--fsize=" + fileBytes, "--core=0", "--");
  }

  /// Returns a command prefix that limits the number of processes. Use the prefix inside the
  /// sandbox, so that the user's other processes do not count toward the limit.
  ///
  /// The prefix tries bash's syntax (`ulimit -u`), and then dash's (`ulimit -p`).
  List<String> ulimitPrefix() {
    String script = "{ ulimit -u $0 2> /dev/null || ulimit -p $0; } && exec \"$@\"";
    return List.of("sh", "-c", script, Integer.toString(maxProcesses));
  }

  /// Returns true if the descendants of `process` together exceed the memory or process limit.
  boolean areExceededBy(Process process) {
    List<Path> procDirectories =
        process.descendants().map(handle -> Path.of("/proc", "" + handle.pid())).toList();
    return procDirectories.size() > maxProcesses
        || (sumMemoryBytes(procDirectories, "status", RSS_PATTERN) > memoryBytes
            && sumMemoryBytes(procDirectories, "smaps_rollup", PSS_PATTERN) > memoryBytes);
  }

  private static long sumMemoryBytes(List<Path> procDirectories, String fileName, Pattern pattern) {
    return procDirectories.stream()
        .mapToLong(procDirectory -> readMemoryBytes(procDirectory, fileName, pattern))
        .sum();
  }

  private static long readMemoryBytes(Path procDirectory, String fileName, Pattern pattern) {
    try {
      String text =
          new String(Files.readAllBytes(procDirectory.resolve(fileName)), StandardCharsets.UTF_8);
      return pattern
          .matcher(text)
          .results()
          .mapToLong(match -> Long.parseLong(match.group(1)) << 10)
          .sum();
    } catch (IOException _) {
      // If `smaps_rollup` is unreadable, fall back to `status`. If that fails too, the process has
      // exited or is hidden.
      return fileName.equals("status") ? 0 : readMemoryBytes(procDirectory, "status", RSS_PATTERN);
    }
  }
}
