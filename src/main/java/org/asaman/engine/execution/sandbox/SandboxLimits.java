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

/// What a box may use at most.
///
/// @param memory bytes, for all its processes together and for the address space of each
/// @param fileSize bytes of one file
/// @param processes how many there may be at once; the kernel counts them for each box
/// @param output bytes of the archive that its output folder is sent in
/// @param log bytes that it prints: some builds warn of every line
record SandboxLimits(long memory, long fileSize, int processes, long output, long log) {
  /// What the kernel says of a process: its own memory, without that of files, and what is swapped.
  private static final Pattern OWN = Pattern.compile("(?m)^(?:RssAnon|RssShmem|VmSwap):\\s*(\\d+)");

  /// The same with each shared page divided by those who share it. It takes the kernel longer.
  private static final Pattern DIVIDED =
      Pattern.compile("(?m)^(?:Pss_Anon|Pss_Shmem|SwapPss):\\s*(\\d+)");

  /// The whole memory of the machine, 4 GiB a file and of output, 4096 processes, 1 GiB of log; or
  /// less, where asaman itself may not use as much.
  static SandboxLimits ofThisMachine() {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long memory = Math.max(4L << 30, system.getTotalMemorySize());
    return new SandboxLimits(
        HardResourceLimit.ADDRESS_SPACE.clamp(memory),
        HardResourceLimit.FILE_SIZE.clamp(4L << 30),
        (int) HardResourceLimit.PROCESSES.clamp(4096),
        4L << 30,
        1L << 30);
  }

  /// The bytes of all files in the box, which lie in memory: half of it, as by default.
  long files() {
    return memory / 2;
  }

  /// The bytes of `/dev/shm`.
  long sharedMemory() {
    return memory / 16;
  }

  /// The words before a command line that limit each process, also where a box's own programs lie.
  List<String> outside() {
    return List.of("prlimit", "--as=" + memory, "--fsize=" + fileSize, "--core=0", "--");
  }

  /// The words before a command line that limit their number, which the kernel counts for each user
  /// of a user namespace. Shells do not agree on the option.
  List<String> inside() {
    String limit = "{ ulimit -u $0 2> /dev/null || ulimit -p $0; } && exec \"$@\"";
    return List.of("sh", "-c", limit, Integer.toString(processes));
  }

  /// Whether all that a process started has more memory than it may, or more processes.
  boolean areExceededBy(Process process) {
    List<Path> all =
        process.descendants().map(handle -> Path.of("/proc", "" + handle.pid())).toList();
    return all.size() > processes
        || (sum(all, "status", OWN) > memory && sum(all, "smaps_rollup", DIVIDED) > memory);
  }

  private static long sum(List<Path> processes, String file, Pattern lines) {
    return processes.stream().mapToLong(process -> read(process, file, lines)).sum();
  }

  private static long read(Path process, String file, Pattern lines) {
    try {
      String text = new String(Files.readAllBytes(process.resolve(file)), StandardCharsets.UTF_8);
      return lines.matcher(text).results().mapToLong(l -> Long.parseLong(l.group(1)) << 10).sum();
    } catch (IOException _) {
      return file.equals("status") ? 0 : read(process, "status", OWN); // ended, or hides it
    }
  }
}
