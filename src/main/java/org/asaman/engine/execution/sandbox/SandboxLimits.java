package org.asaman.engine.execution.sandbox;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.engine.host.process.HardResourceLimit;

/// The resource limits of a sandbox.
///
/// @param memoryBytes limits both the total memory of all processes and the address space of each
/// @param fileBytes limits the size of a single file
/// @param maxProcesses limits concurrent processes, which the kernel counts per sandbox
/// @param outputBytes limits the tar archive of the output directory
/// @param logBytes limits the build log, which can be huge if a compiler warns about every line
record SandboxLimits(
    long memoryBytes, long fileBytes, int maxProcesses, long outputBytes, long logBytes) {
  /// Matches a process's resident and swapped memory in `/proc/PID/status`, excluding file-backed
  /// pages.
  private static final Pattern RSS_PATTERN =
      Pattern.compile("(?m)^(?:RssAnon|RssShmem|VmSwap):\\s*(\\d+)");

  /// Matches the proportional set size in `/proc/PID/smaps_rollup`, which divides each shared page
  /// among the processes that use it. It is slower for the kernel to compute than the RSS.
  private static final Pattern PSS_PATTERN =
      Pattern.compile("(?m)^(?:Pss_Anon|Pss_Shmem|SwapPss):\\s*(\\d+)");

  /// Returns the default limits: all of the host's memory (at least 4 GiB), 4 GiB per file, 4 GiB
  /// of output, 4096 processes and 1 GiB of log. The hard resource limits of asaman's own process
  /// can lower them.
  static SandboxLimits forHost() {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long memoryBytes = Math.max(4L << 30, system.getTotalMemorySize());
    return new SandboxLimits(
        HardResourceLimit.ADDRESS_SPACE.clamp(memoryBytes),
        HardResourceLimit.FILE_SIZE.clamp(4L << 30),
        (int) HardResourceLimit.PROCESSES.clamp(4096),
        4L << 30,
        1L << 30);
  }

  /// Returns the limit on the total size of the sandbox's files. They are held in a tmpfs, whose
  /// default size is also half the memory.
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

  /// Returns a command prefix that limits the number of processes. It runs inside the sandbox,
  /// because the kernel counts processes per user of a user namespace. Some shells call the option
  /// `-u`, others `-p`.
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
      // The process has exited, or its smaps_rollup is unreadable.
      return fileName.equals("status") ? 0 : readMemoryBytes(procDirectory, "status", RSS_PATTERN);
    }
  }
}
