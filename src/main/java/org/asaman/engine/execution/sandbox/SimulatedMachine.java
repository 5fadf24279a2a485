package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ExecutionProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;
import org.asaman.engine.host.files.FilePermissions;

/// Makes a sandbox show the user, clock, processors and kernel that an action asks for.
record SimulatedMachine(ExecutionProperties conditions) {
  /// Where a box with another clock has libfaketime.
  private static final String FAKE_TIME = "/run/clock/libfaketimeMT.so.1";

  /// The files that tell a box what it is to believe, written into a folder.
  ///
  /// Hardly anything of it is seen in the build's environment variables: libfaketime is preloaded
  /// by the system's own file, and reads what to do from one.
  List<Bind> binds(Path folder, Optional<Path> ownFakeTime) throws IOException {
    Map<String, String> files = new TreeMap<>();
    String user = conditions.userName();
    int uid = conditions.uid();
    files.put(
        "/etc/passwd",
        "root:x:0:0:root:/:/bin/false\n%1$s:x:%2$d:%2$d:%1$s:/tmp:/bin/sh\n".formatted(user, uid));
    files.put("/etc/group", "root:x:0:\n%s:x:%d:\n".formatted(user, uid));
    files.put("/etc/hosts", "127.0.0.1 localhost\n");
    files.put("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n");
    List<Bind> binds = new ArrayList<>();
    if (conditions.clock().isPresent()) {
      binds.add(new Bind(ownFakeTime.or(Libfaketime::library).orElseThrow(), FAKE_TIME));
      files.put("/etc/ld.so.preload", FAKE_TIME + "\n");
      files.put("/etc/faketimerc", conditions.clock().get() + "\n");
    }
    if (conditions.processors() > 0) {
      String online =
          conditions.processors() == 1 ? "0\n" : "0-" + (conditions.processors() - 1) + "\n";
      files.put("/sys/devices/system/cpu/online", online);
    }
    for (var file : files.entrySet()) {
      Path path = folder.resolve("" + binds.size());
      FilePermissions.makeWorldReadable(Files.writeString(path, file.getValue()));
      binds.add(new Bind(path, file.getKey()));
    }
    return binds;
  }

  /// The words that start a command so that it sees one processor or another kernel.
  List<String> words() {
    List<String> words = new ArrayList<>();
    if (conditions.processors() == 1) {
      words.addAll(List.of("taskset", "--cpu-list", firstProcessor()));
    }
    if (conditions.properties().containsKey(ExecutionProperties.KERNEL)) {
      words.addAll(List.of("setarch", "--uname-2.6"));
    }
    return words;
  }

  private static String firstProcessor() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith("Cpus_allowed_list:"))
          .map(line -> line.substring(line.indexOf(':') + 1).strip().split("[-,]", 2)[0])
          .findFirst()
          .orElse("0");
    } catch (IOException _) {
      return "0"; // no /proc: then the first there is
    }
  }
}
