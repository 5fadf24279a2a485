package org.asaman.build.execution.sandbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.host.files.FilePermissions;

/// Fakes the user, clock, CPU count and kernel version that a sandboxed build sees.
record SandboxSystemInfoFaker(SandboxExecutionSettings settings) {
  /// The path at which libfaketime is mounted in a sandbox with a fake clock.
  private static final String LIBFAKETIME_PATH = "/run/clock/libfaketimeMT.so.1";

  /// Writes fake system files such as `/etc/passwd` into `folder`, and returns their bind mounts.
  ///
  /// To fake the clock, libfaketime is loaded through `/etc/ld.so.preload`. This keeps `LD_PRELOAD`
  /// out of the build's environment.
  List<BindMount> writeSystemFiles(Path folder, Optional<Path> rootfsLibfaketime)
      throws IOException {
    Map<String, String> files = new TreeMap<>();
    String user = settings.userName();
    int uid = settings.uid();
    files.put(
        "/etc/passwd",
        "root:x:0:0:root:/:/bin/false\n%1$s:x:%2$d:%2$d:%1$s:/tmp:/bin/sh\n".formatted(user, uid));
    files.put("/etc/group", "root:x:0:\n%s:x:%d:\n".formatted(user, uid));
    files.put("/etc/hosts", "127.0.0.1 localhost\n");
    files.put("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n");
    List<BindMount> binds = new ArrayList<>();
    if (settings.clock().isPresent()) {
      Path library = rootfsLibfaketime.or(LibfaketimeLocator::findOnHost).orElseThrow();
      binds.add(new BindMount(copyWithRealFileTimes(library, folder), LIBFAKETIME_PATH));
      files.put("/etc/ld.so.preload", LIBFAKETIME_PATH + "\n");
      files.put("/etc/faketimerc", settings.clock().get() + "\n");
    }
    if (settings.processors() > 0) {
      String onlineCpus =
          settings.processors() == 1 ? "0\n" : "0-" + (settings.processors() - 1) + "\n";
      files.put("/sys/devices/system/cpu/online", onlineCpus);
    }
    for (var file : files.entrySet()) {
      Path path = folder.resolve("" + binds.size());
      FilePermissions.makeWorldReadable(Files.writeString(path, file.getValue()));
      binds.add(new BindMount(path, file.getKey()));
    }
    return binds;
  }

  /// Writes a copy of libfaketime that leaves the times of files alone. With shifted times, Python
  /// would compile every module again, and a build that stores a file's time would seem to depend
  /// on the clock.
  ///
  /// The library's only switch for this is the variable `NO_FAKE_STAT`, which a build could see. So
  /// the copy tests `PATH` instead, which every build has.
  private static Path copyWithRealFileTimes(Path library, Path folder) throws IOException {
    // The new text has the length of the old, so that the library's offsets stay valid.
    String bytes = Files.readString(library, ISO_8859_1).replace("NO_FAKE_STAT", "PATH\0KE_STAT");
    Path copy = Files.writeString(folder.resolve("libfaketime"), bytes, ISO_8859_1);
    FilePermissions.makeWorldReadable(copy);
    return copy;
  }

  /// Returns the wrapper commands to put before the sandbox's command line. If requested, `taskset`
  /// limits the build to one CPU, and `setarch` fakes the kernel version.
  List<String> commandPrefix() {
    List<String> prefix = new ArrayList<>();
    if (settings.processors() == 1) {
      prefix.addAll(List.of("taskset", "--cpu-list", firstAllowedCpu()));
    }
    if (settings.overrides().containsKey(SandboxExecutionSettings.KERNEL)) {
      prefix.addAll(List.of("setarch", "--uname-2.6"));
    }
    return prefix;
  }

  private static String firstAllowedCpu() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith("Cpus_allowed_list:"))
          .map(line -> line.substring(line.indexOf(':') + 1).strip().split("[-,]", 2)[0])
          .findFirst()
          .orElse("0");
    } catch (IOException _) {
      return "0"; // Without /proc, assume CPU 0.
    }
  }
}
